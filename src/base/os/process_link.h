/* process_link.h - messages of a fixed size between a process and its children. */
#ifndef ST_PROCESS_LINK_H
#define ST_PROCESS_LINK_H

#include <stdbool.h>
#include <stddef.h>

/* The most descriptors of one st_links_wait(). */
#define ST_LINKS_MAX 1024

/* Makes the two ends of a link. A child inherits one through st_process.inherit_fd. False with errno. */
bool st_link_open(int ends[2]);
/* For the child: keeps its own children from inheriting the end. Returns `fd`. */
int st_link_adopt(int fd);

/* The end of a pipe from which a child can read these bytes, as /dev/fd/N. Unlike arguments and
 * files, no other user can see them. -1 with errno, also if they do not fit into the pipe. */
int st_link_holding(const void *bytes, size_t size);

/* Both wait for the whole message. False: the other end is closed, or a signal came before the message. */
bool st_link_send(int fd, const void *message, size_t size);
bool st_link_receive(int fd, void *message, size_t size);

/* Waits at most `ms` until one of the descriptors can be read, or a signal comes. Ignores those below 0. */
void st_links_wait(const int *fds, bool *readable, size_t count, int ms);

#endif
