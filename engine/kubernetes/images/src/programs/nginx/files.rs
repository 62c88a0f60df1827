//! The configuration files of the nginx images.

/// Path, content and mode of each file.
pub(super) type ImageFiles = &'static [(&'static str, &'static str, u32)];

/// Where relative paths start.
pub(super) const PREFIX: &str = "/etc/nginx";
pub(super) const MAIN: &str = "/etc/nginx/nginx.conf";
pub(super) const ACCESS_LOG: &str = "/var/log/nginx/access.log";
pub(super) const ERROR_LOG: &str = "/var/log/nginx/error.log";

const NGINX_CONF: &str = r#"user  nginx;
worker_processes  auto;

error_log  /var/log/nginx/error.log notice;
pid        /run/nginx.pid;

events {
    worker_connections  1024;
}

http {
    include       /etc/nginx/mime.types;
    default_type  application/octet-stream;

    log_format  main  '$remote_addr - $remote_user [$time_local] "$request" '
                      '$status $body_bytes_sent "$http_referer" '
                      '"$http_user_agent" "$http_x_forwarded_for"';

    access_log  /var/log/nginx/access.log  main;

    sendfile        on;
    keepalive_timeout  65;

    include /etc/nginx/conf.d/*.conf;
}
"#;

const MIME_TYPES: &str = "types {
    text/html               html htm;
    text/css                css;
    text/plain              txt;
    text/xml                xml;
    application/javascript  js;
    application/json        json;
    image/jpeg              jpeg jpg;
    image/png               png;
    image/svg+xml           svg;
}
";

const LOG: &str = "labkit: the real image has a link to the container's log here; use kubectl logs\n";

macro_rules! files {
    ($port:literal) => {
        &[
            (MAIN, NGINX_CONF, 0o644),
            ("/etc/nginx/mime.types", MIME_TYPES, 0o644),
            (
                "/etc/nginx/conf.d/default.conf",
                concat!(
                    "server {\n    listen       ",
                    $port,
                    ";\n    server_name  localhost;\n\n    location / {\n        root   /usr/share/nginx/html;\n        \
                     index  index.html index.htm;\n    }\n}\n"
                ),
                0o644,
            ),
            (ACCESS_LOG, LOG, 0o644),
            (ERROR_LOG, LOG, 0o644),
        ]
    };
}

pub(super) const OFFICIAL: ImageFiles = files!(80);
pub(super) const UNPRIVILEGED: ImageFiles = files!(8080);
