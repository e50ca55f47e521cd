/* listener.c - see listener.h. */
#include "base/os/listener.h"

#include "base/os/file_io.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <sys/socket.h>

bool st_fd_set_inherited(int fd, bool inherited)
{
    return fcntl(fd, F_SETFD, inherited ? 0 : FD_CLOEXEC) == 0;
}

int st_listen_loopback(uint16_t *port)
{
    struct sockaddr_in address = {
        .sin_family = AF_INET, .sin_port = htons(*port), .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    socklen_t size = sizeof address;
    const int on = 1; /* a restart need not wait for the old connections to time out */
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    if (fd >= 0 && st_fd_set_inherited(fd, false) &&
        setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) == 0 &&
        bind(fd, (struct sockaddr *)&address, size) == 0 && listen(fd, SOMAXCONN) == 0 &&
        getsockname(fd, (struct sockaddr *)&address, &size) == 0)
        *port = ntohs(address.sin_port);
    else
        st_fd_close(&fd);
    return fd;
}
