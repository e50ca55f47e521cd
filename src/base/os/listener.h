/* listener.h - a socket that only this machine can reach, and handing it to another program. */
#ifndef ST_LISTENER_H
#define ST_LISTENER_H

#include <stdbool.h>
#include <stdint.h>

/* Listens on 127.0.0.1. If *port is 0, sets it to a free one. The descriptor, or -1 with errno. */
int st_listen_loopback(uint16_t *port);
/* Whether the descriptor stays open in the programs that this process executes. */
bool st_fd_set_inherited(int fd, bool inherited);

#endif
