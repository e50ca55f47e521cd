/* local_socket.c - see local_socket.h. */
#include "base/os/local_socket.h"

#include "base/os/file_io.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#define RECEIVE_SIZE 65536

static int connect_to(const char *path)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    if (strlen(path) >= sizeof address.sun_path) {
        errno = ENAMETOOLONG;
        return -1;
    }
    memcpy(address.sun_path, path, strlen(path));
    int fd = socket(AF_UNIX, SOCK_STREAM, 0);
    if (fd >= 0 && (fcntl(fd, F_SETFD, FD_CLOEXEC) != 0 || fcntl(fd, F_SETFL, O_NONBLOCK) != 0 ||
                    connect(fd, (struct sockaddr *)&address, sizeof address) != 0))
        st_fd_close(&fd);
    return fd;
}

/* An address holds about 100 bytes. A library must not change the working directory, so a link in a
 * private directory shortens the path. */
static int connect_by_link(const char *path)
{
    char dir[] = "/tmp/strata-XXXXXX", target[ST_PATH_SIZE];
    if (!st_real_path(path, target) || mkdtemp(dir) == NULL)
        return -1;
    struct st_pathname link = st_path_in(dir, "socket");
    int fd = st_link_make(link.text, target) ? connect_to(link.text) : -1, why = errno;
    unlink(link.text);
    rmdir(dir);
    errno = why;
    return fd;
}

int st_local_connect(const char *dir, const char *name)
{
    struct st_pathname path = st_path_in(dir, "%s", name);
    int fd = connect_to(path.text);
    return fd < 0 && errno == ENAMETOOLONG ? connect_by_link(path.text) : fd;
}

static bool is_early(void)
{
    return errno == EAGAIN || errno == EINTR;
}

bool st_local_send(int fd, struct st_str *rest)
{
    ssize_t n = send(fd, rest->p, rest->n, MSG_NOSIGNAL);
    if (n > 0)
        st_take_front(rest, (size_t)n);
    return n >= 0 || is_early();
}

bool st_local_receive(int fd, struct st_buf *out)
{
    if (!st_buf_reserve(out, RECEIVE_SIZE))
        return false;
    ssize_t n = recv(fd, out->p + out->n, out->cap - out->n, 0);
    if (n > 0)
        st_buf_advance(out, (size_t)n);
    return n > 0 || (n < 0 && is_early());
}

void st_local_wait(const int fds[2], const bool sends[2], int ms)
{
    struct pollfd polled[2];
    for (int i = 0; i < 2; i++)
        polled[i] = (struct pollfd){.fd = fds[i], .events = sends[i] ? POLLIN | POLLOUT : POLLIN};
    poll(polled, 2, ms);
}
