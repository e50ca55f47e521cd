/* network_listener.h - a socket that other machines can reach. */
#ifndef ST_NETWORK_LISTENER_H
#define ST_NETWORK_LISTENER_H

#include <stdint.h>

/* `host` is a name or an address of this machine; NULL: all of them. If *port is 0, sets it to a
 * free one. The descriptor, or -1 with errno. */
int st_listen_at(const char *host, uint16_t *port);
/* Lets the kernel probe a silent connection. If its peer is gone, it fails within 30 seconds. */
void st_socket_probe_silence(int fd);
/* Raises this process's limit of open descriptors to `count`, as far as the system allows. */
void st_allow_descriptors(unsigned count);

#endif
