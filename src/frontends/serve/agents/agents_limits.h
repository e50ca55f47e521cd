/* agents_limits.h - the limits of the routes for agents. docs/reference/access.md states them. */
#ifndef SERVE_AGENTS_LIMITS_H
#define SERVE_AGENTS_LIMITS_H

/* --- for each secret; a person sets the rate and the waiting calls with `strata access grant` ---- */

/* Room for two values of the largest size, with each byte escaped. Bytes. */
#define AGENTS_BODY_SIZE_MAX ((size_t)1024 * 1024)
/* Of all bodies that are in memory at once. Bytes. */
#define AGENTS_BODIES_SIZE_MAX (32 * AGENTS_BODY_SIZE_MAX)
/* About 50,000 tasks. Bytes. */
#define AGENTS_ANSWER_SIZE_MAX ((size_t)16 * 1024 * 1024)
/* Requests that are in progress beyond its waiting calls. */
#define AGENTS_BUSY_MAX 64
/* A fleet starts at once, so a secret may use the rate of so many seconds in advance. */
#define AGENTS_BURST_SECONDS 4

/* --- for the server --------------------------------------------------------------------------- */

/* Each has a thread. */
#define AGENTS_CONNECTIONS_MAX 2048
/* For the connections of two sockets, and for the handles. The usual limit is 1,024. */
#define AGENTS_DESCRIPTORS (2 * AGENTS_CONNECTIONS_MAX + 1024)
/* Actions that run at once. Each needs a handle of about a megabyte, and writers share a flush. */
#define AGENTS_WORKERS_MAX 16
/* A restore or a repair may replace the files of the state. So no handle is used for longer. */
#define AGENTS_HANDLE_MS_MAX 5000

#endif
