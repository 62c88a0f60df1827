//! The long options of the GNU tools.

/// Returns the long options of a tool. `NAME=LETTER` is another name for a letter. Any other option has no letter, and
/// ends with `:` if it needs a value, or with `::` if it may have one.
pub(super) fn of(tool: &str) -> &'static str {
    match tool {
        "awk" => "assign=v field-separator=F file=f",
        "base64" => "decode=d ignore-garbage=i wrap=w",
        "cat" => "number=n show-all=A show-ends=E show-nonprinting=v show-tabs=T",
        "chgrp" | "chmod" | "chown" => "recursive=R",
        "column" => "output-separator=o separator=s table=t",
        "cp" => "archive=a force=f interactive=i no-clobber=n recursive=r verbose=v",
        "cut" => "bytes=b characters=c complement delimiter=d fields=f only-delimited=s output-delimiter:",
        "date" => "date=d iso-8601=I rfc-3339: rfc-email=R universal=u utc=u",
        "df" => "human-readable=h print-type=T",
        "diff" => "brief=q report-identical-files=s unified::",
        "du" => "all=a human-readable=h max-depth=d summarize=s total=c",
        "env" => "ignore-environment=i unset=u",
        "egrep" | "fgrep" | "grep" => {
            "after-context=A before-context=B color:: colour:: context=C count=c exclude: exclude-dir: \
             extended-regexp=E file=f files-with-matches=l files-without-match=L fixed-strings=F \
             ignore-case=i include: invert-match=v line-buffered line-number=n line-regexp=x max-count=m \
             no-filename=h no-messages=s only-matching=o quiet=q recursive=r regexp=e silent=q text=a \
             with-filename=H word-regexp=w"
        }
        "gunzip" => "force=f keep=k stdout=c",
        "gzip" => "best=9 decompress=d fast=1 force=f keep=k no-name=n stdout=c",
        "head" => "bytes=c lines=n quiet=q",
        "hostname" => "all-ip-addresses=I fqdn=f ip-address=i short=s",
        "id" => "group=g groups=G name=n user=u",
        "ln" => "force=f no-dereference=n symbolic=s",
        "ls" => "all=a almost-all=A directory=d human-readable=h recursive=R reverse=r",
        "mkdir" => "mode=m parents=p",
        "mv" => "force=f interactive=i no-clobber=n verbose=v",
        "paste" => "delimiters=d serial=s",
        "readlink" => "canonicalize=f",
        "rm" => "force=f recursive=r",
        "sed" => "expression=e file=f in-place=i quiet=n regexp-extended=E silent=n",
        "seq" => "equal-width=w separator=s",
        "sha1sum" | "sha256sum" | "sha512sum" => "check=c quiet status",
        "shasum" => "algorithm=a check=c quiet status",
        "shuf" => "echo=e head-count=n input-range=i",
        "sort" => {
            "field-separator=t human-numeric-sort=h ignore-case=f ignore-leading-blanks=b key=k \
             numeric-sort=n output=o reverse=r stable=s unique=u version-sort=V"
        }
        "stat" => "dereference=L format=c",
        "sysctl" => "all=a values=n write=w",
        "tail" => "bytes=c follow=f lines=n quiet=q",
        "tee" => "append=a",
        "timeout" => "signal=s",
        "tr" => "complement=c delete=d squeeze-repeats=s",
        "uname" => {
            "all=a kernel-name=s kernel-release=r kernel-version=v machine=m nodename=n operating-system=o"
        }
        "uniq" => "count=c ignore-case=i repeated=d unique=u",
        "watch" => "differences=d interval=n no-title=t",
        "wc" => "bytes=c chars=m lines=l words=w",
        "xargs" => "delimiter=d max-args=n max-procs=P no-run-if-empty=r null=0 verbose=t",
        _ => "",
    }
}
