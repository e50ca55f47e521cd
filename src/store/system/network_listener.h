/* network_listener.h - a socket that other machines can reach. */
#ifndef ST_NETWORK_LISTENER_H
#define ST_NETWORK_LISTENER_H

#include <stdint.h>

/* `host` is a name or an address of this machine; NULL: all of them. If *port is 0, sets it to a
 * free one. The descriptor, or -1 with errno. */
int st_listen_at(const char *host, uint16_t *port);

#endif
