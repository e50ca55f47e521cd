/* local_socket.h - the client's end of a Unix socket. No function blocks, except for the wait. */
#ifndef ST_LOCAL_SOCKET_H
#define ST_LOCAL_SOCKET_H

#include "base/pure/buffer.h"

/* Connects to <dir>/<name>, however long `dir` is. The descriptor, or -1 with errno. */
int st_local_connect(const char *dir, const char *name);
/* Sends what fits, and takes it off *rest. False: the connection broke. */
bool st_local_send(int fd, struct st_str *rest);
/* Appends what has arrived. False: the connection ended, or memory ran out. */
bool st_local_receive(int fd, struct st_buf *out);
/* Waits until one of two sockets can be read or, if it `sends`, written. -1 means no socket. */
void st_local_wait(const int fds[2], const bool sends[2], int ms);

#endif
