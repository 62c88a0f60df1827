// Linked into the static binary, which resolves the host names of etcd members.
//
// A static glibc still loads the plugins that /etc/nsswitch.conf names, such as systemd's, and can crash in them.
// This limits it to the two sources that are built in since glibc 2.34: /etc/hosts and DNS.
#include <nss.h>

__attribute__((constructor)) static void use_built_in_resolvers(void) {
  __nss_configure_lookup("hosts", "files dns");
}
