/* network_listener.c - see network_listener.h. Apart from listener.c, so that `strata` links no
 * resolver. */
#include "base/os/network_listener.h"

#include "base/os/file_io.h"
#include "base/os/listener.h"

#include <errno.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <sys/resource.h>
#include <sys/socket.h>

static int listen_on(const struct addrinfo *at, uint16_t *port)
{
    const int on = 1, off = 0;
    struct sockaddr_in6 bound = {0}; /* IPv4 has its port at the same place */
    socklen_t size = sizeof bound;
    int fd = socket(at->ai_family, SOCK_STREAM, 0);
    if (fd >= 0 && at->ai_family == AF_INET6)
        (void)setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &off, sizeof off);
    if (fd >= 0 && st_fd_set_inherited(fd, false) &&
        setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) == 0 &&
        bind(fd, at->ai_addr, at->ai_addrlen) == 0 && listen(fd, SOMAXCONN) == 0 &&
        getsockname(fd, (struct sockaddr *)&bound, &size) == 0)
        *port = ntohs(bound.sin6_port);
    else
        st_fd_close(&fd);
    return fd;
}

static int listen_by_name(const char *host, uint16_t *port)
{
    struct addrinfo wanted = {.ai_socktype = SOCK_STREAM, .ai_flags = AI_NUMERICSERV}, *found;
    char service[8];
    int fd = -1;
    (void)snprintf(service, sizeof service, "%u", *port);
    if (getaddrinfo(host, service, &wanted, &found) != 0) {
        errno = EADDRNOTAVAIL;
        return -1;
    }
    for (const struct addrinfo *at = found; at != NULL && fd < 0; at = at->ai_next)
        fd = listen_on(at, port);
    int error = errno;
    freeaddrinfo(found);
    errno = error;
    return fd;
}

int st_listen_at(const char *host, uint16_t *port)
{
    int fd = listen_by_name(host != NULL ? host : "::", port);
    return fd < 0 && host == NULL ? listen_by_name("0.0.0.0", port) : fd;
}

void st_socket_probe_silence(int fd)
{
#ifdef __APPLE__
    const int idle_option = TCP_KEEPALIVE;
#else
    const int idle_option = TCP_KEEPIDLE;
#endif
    const int on = 1, idle_seconds = 10, interval_seconds = 5, probes = 4;
    (void)setsockopt(fd, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof on);
    (void)setsockopt(fd, IPPROTO_TCP, idle_option, &idle_seconds, sizeof idle_seconds);
    (void)setsockopt(fd, IPPROTO_TCP, TCP_KEEPINTVL, &interval_seconds, sizeof interval_seconds);
    (void)setsockopt(fd, IPPROTO_TCP, TCP_KEEPCNT, &probes, sizeof probes);
}

void st_allow_descriptors(unsigned count)
{
    struct rlimit limit;
    if (getrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur >= count)
        return;

    limit.rlim_cur = limit.rlim_max < count ? limit.rlim_max : count;
    (void)setrlimit(RLIMIT_NOFILE, &limit);
}
