/* service_calls.h - blocking sockets, this machine's addresses, and other calls of the service. */
#ifndef ST_SERVICE_CALLS_H
#define ST_SERVICE_CALLS_H

#include "base/pure/buffer.h"

#include <sys/types.h>

/* The path of a Unix socket has about 100 bytes, so the service works in its sockets' directory. */
bool st_directory_enter(const char *path);
/* Exits with 0, without the clean-up of libraries that other threads still use. */
void st_end_with_threads(void);

/* These return a descriptor, or -1 with errno. */
int st_socket_listen_local(const char *name); /* replaces the file */
int st_socket_accept(int listener);
int st_socket_connect(const char *host, uint16_t port, int ms);

/* Bit 0: `a` can be read; bit 1: `b` can. */
unsigned st_sockets_wait(int a, int b, int ms);
ssize_t st_socket_receive(int fd, void *out, size_t size);

/* An IP address as text, with its NUL. */
#define ST_ADDRESS_SIZE 64

/* None of these sends a packet, except to resolve a name. */
bool st_address_is_local(const char *host);
/* The address from which this machine would reach the host. */
bool st_address_towards(const char *host, char out[ST_ADDRESS_SIZE]);
/* The IPv4 address of the first interface that leads to other machines. */
bool st_address_first(char out[ST_ADDRESS_SIZE]);
/* Returns 4 or 16, or 0 if the text is a name. */
size_t st_address_bytes(const char *text, unsigned char out[16]);

#endif
