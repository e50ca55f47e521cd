/* process_link.c - see process_link.h. */
#include "base/os/process_link.h"

#include "base/os/os_internal.h"

#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

bool st_link_open(int ends[2])
{
    return st_os_socket_pair(ends) == 0;
}

int st_link_adopt(int fd)
{
    (void)fcntl(fd, F_SETFD, FD_CLOEXEC);
    return fd;
}

int st_link_holding(const void *bytes, size_t size)
{
    int ends[2];
    if (st_os_pipe(ends) < 0)
        return -1;

    bool is_whole =
        fcntl(ends[1], F_SETFL, O_NONBLOCK) == 0 && write(ends[1], bytes, size) == (ssize_t)size;
    st_fd_close(&ends[1]);
    if (!is_whole)
        st_fd_close(&ends[0]);
    return ends[0];
}

bool st_link_send(int fd, const void *message, size_t size)
{
    for (size_t sent = 0; sent < size;) {
        ssize_t n = ST_RETRY(send(fd, (const char *)message + sent, size - sent, MSG_NOSIGNAL));
        if (n <= 0)
            return false;
        sent += (size_t)n;
    }
    return true;
}

bool st_link_receive(int fd, void *message, size_t size)
{
    for (size_t got = 0; got < size;) {
        ssize_t n = read(fd, (char *)message + got, size - got);
        if (n < 0 && errno == EINTR && got > 0)
            continue;
        if (n <= 0)
            return false;
        got += (size_t)n;
    }
    return true;
}

void st_links_wait(const int *fds, bool *readable, size_t count, int ms)
{
    struct pollfd polls[ST_LINKS_MAX];
    ST_ASSERT(count <= ST_LINKS_MAX);
    for (size_t i = 0; i < count; i++)
        polls[i] = (struct pollfd){.fd = fds[i], .events = POLLIN};

    bool any = poll(polls, (nfds_t)count, ms) > 0;
    for (size_t i = 0; i < count; i++)
        readable[i] = any && polls[i].revents != 0;
}
