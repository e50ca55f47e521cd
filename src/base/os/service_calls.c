/* service_calls.c - see service_calls.h. */
#include "base/os/service_calls.h"

#include "base/os/listener.h"
#include "base/os/os_internal.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <sys/time.h>
#include <sys/un.h>
#include <unistd.h>

/* A read or write that blocks for longer fails, and frees its thread. */
#define STALL_SECONDS 10

bool st_directory_enter(const char *path)
{
    return chdir(path) == 0;
}

void st_end_with_threads(void)
{
    _exit(0);
}

static int not_inherited(int fd)
{
    if (fd >= 0 && !st_fd_set_inherited(fd, false))
        st_fd_close(&fd);
    return fd;
}

static int with_time_limits(int fd)
{
    const struct timeval limit = {.tv_sec = STALL_SECONDS};
    if (fd >= 0) {
        (void)setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
        (void)setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
    }
    return fd;
}

int st_socket_listen_local(const char *name)
{
    struct sockaddr_un at = {.sun_family = AF_UNIX};
    (void)snprintf(at.sun_path, sizeof at.sun_path, "%s", name);
    (void)unlink(name);
    int fd = not_inherited(socket(AF_UNIX, SOCK_STREAM, 0));
    if (fd >= 0 && (bind(fd, (struct sockaddr *)&at, sizeof at) != 0 || listen(fd, SOMAXCONN) != 0))
        st_fd_close(&fd);
    return fd;
}

/* A Unix socket refuses the option, and needs none. */
static int without_delay(int fd)
{
    const int on = 1;
    if (fd >= 0)
        (void)setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    return fd;
}

int st_socket_accept(int listener)
{
    return with_time_limits(without_delay(not_inherited(accept(listener, NULL, NULL))));
}

static bool connects(int fd, const struct addrinfo *to, int ms)
{
    int error = 0;
    return fcntl(fd, F_SETFL, O_NONBLOCK) == 0 &&
           (connect(fd, to->ai_addr, to->ai_addrlen) == 0 || errno == EINPROGRESS) &&
           poll(&(struct pollfd){.fd = fd, .events = POLLOUT}, 1, ms) == 1 &&
           getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &(socklen_t){sizeof error}) == 0 &&
           error == 0 && fcntl(fd, F_SETFL, 0) == 0;
}

/* A socket that is connected to the host. With port 0, it is bound to the host instead. */
static int open_socket(const char *host, uint16_t port, int type, int ms)
{
    struct addrinfo wanted = {.ai_socktype = type, .ai_flags = AI_NUMERICSERV}, *found;
    char service[8];
    int fd = -1;
    (void)snprintf(service, sizeof service, "%u", port);
    if (getaddrinfo(host, service, &wanted, &found) != 0)
        return -1;
    for (const struct addrinfo *at = found; at != NULL && fd < 0; at = at->ai_next) {
        fd = not_inherited(socket(at->ai_family, type, 0));
        if (fd >= 0 &&
            !(port != 0 ? connects(fd, at, ms) : bind(fd, at->ai_addr, at->ai_addrlen) == 0))
            st_fd_close(&fd);
    }
    freeaddrinfo(found);
    return fd;
}

int st_socket_connect(const char *host, uint16_t port, int ms)
{
    return with_time_limits(without_delay(open_socket(host, port, SOCK_STREAM, ms)));
}

unsigned st_sockets_wait(int a, int b, int ms)
{
    struct pollfd fds[2] = {{.fd = a, .events = POLLIN}, {.fd = b, .events = POLLIN}};
    (void)poll(fds, 2, ms);
    return (fds[0].revents != 0 ? 1u : 0u) | (fds[1].revents != 0 ? 2u : 0u);
}

ssize_t st_socket_receive(int fd, void *out, size_t size)
{
    return ST_RETRY(recv(fd, out, size, 0));
}

bool st_address_is_local(const char *host)
{
    int fd = open_socket(host, 0, SOCK_DGRAM, 0);
    bool local = fd >= 0;
    st_fd_close(&fd);
    return local;
}

static bool as_text(const void *address, socklen_t size, char out[ST_ADDRESS_SIZE])
{
    return getnameinfo(address, size, out, ST_ADDRESS_SIZE, NULL, 0, NI_NUMERICHOST) == 0;
}

bool st_address_towards(const char *host, char out[ST_ADDRESS_SIZE])
{
    struct sockaddr_storage own;
    socklen_t size = sizeof own;
    int fd = open_socket(host, 1, SOCK_DGRAM, 0);
    bool found =
        fd >= 0 && getsockname(fd, (struct sockaddr *)&own, &size) == 0 && as_text(&own, size, out);
    st_fd_close(&fd);
    return found;
}

static bool leads_outside(const struct ifaddrs *i)
{
    static const char *const of_containers[] = {"docker", "br-", "virbr", "podman", "lxcbr"};
    for (size_t k = 0; k < sizeof of_containers / sizeof of_containers[0]; k++)
        if (strncmp(i->ifa_name, of_containers[k], strlen(of_containers[k])) == 0)
            return false;
    return i->ifa_addr != NULL && i->ifa_addr->sa_family == AF_INET &&
           (i->ifa_flags & (IFF_UP | IFF_LOOPBACK)) == IFF_UP;
}

bool st_address_first(char out[ST_ADDRESS_SIZE])
{
    struct ifaddrs *all;
    bool found = false;
    if (getifaddrs(&all) != 0)
        return false;
    for (const struct ifaddrs *i = all; i != NULL && !found; i = i->ifa_next)
        found = leads_outside(i) && as_text(i->ifa_addr, sizeof(struct sockaddr_in), out);
    freeifaddrs(all);
    return found;
}

size_t st_address_bytes(const char *text, unsigned char out[16])
{
    return inet_pton(AF_INET, text, out) == 1 ? 4 : inet_pton(AF_INET6, text, out) == 1 ? 16 : 0;
}
