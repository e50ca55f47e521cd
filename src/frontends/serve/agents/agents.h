/*
 * agents.h - the routes through which agents on other machines work, as the server sees them.
 * agents_request.h is for those who write a route.
 */
#ifndef SERVE_AGENTS_H
#define SERVE_AGENTS_H

#include <microhttpd.h>
#include <stdbool.h>

struct agents_server;
struct request_ids;

/* Lives until the process ends. Borrows both for that long. NULL: no memory or thread is left. */
struct agents_server *agents_start(const char *state_dir, struct request_ids *request_ids);

/* Serves what `strata serve --listen` asks for in the server's private directory, now and later.
 * Borrows the path. False: no thread is left. */
bool agents_listen(struct agents_server *server, const char *dir);

bool agents_have_route(const char *path);

/* The two callbacks of libmicrohttpd, for a daemon with a thread for each connection. */
enum MHD_Result agents_on_request(void *server, struct MHD_Connection *connection, const char *path,
                                  const char *method, const char *version, const char *piece,
                                  size_t *size, void **request);
void agents_on_completed(void *unused, struct MHD_Connection *connection, void **request,
                         enum MHD_RequestTerminationCode why);

/* Runs the jobs that `strata` leaves to this program, as it links no cryptography. False: the
 * arguments name no such job. */
bool agents_main(int argc, char **argv, int *status);

#endif
