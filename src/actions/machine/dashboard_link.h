/*
 * dashboard_link.h - what `strata` and `strata-serve` share: the port and key of a workspace's page,
 * and the form of a request.
 *
 *   $XDG_STATE_HOME/strata/serve/<checksum of the state directory's path>/
 *       link        "PORT KEY"; it outlives the server, so that an open page survives a restart
 *       lock        held by the running server
 *       open.html   leads the browser to the link, which must not show in the list of processes
 *
 * They are outside the state directory, because sandboxed agents can read and write that.
 *
 * All of this folder is of that kind: what the two programs know of this machine, and tell each other
 * through its files. So nothing here reads options or prints, and strata-serve needs nothing of cli/.
 *
 *   access_link.h     the wish to listen for agents, and the server's answer
 *   notify_store.h    the targets of notifications; notify_stop.h has those whose address is gone
 *   machine_files.h   this machine's identity, keys and settings in a cluster
 *   roster.h          the list of the cluster's machines
 *   etcd_program.h    the etcd that is installed here
 *   service_unit.h    the unit that keeps the server running
 */
#ifndef ST_MACHINE_PAGE_LINK_H
#define ST_MACHINE_PAGE_LINK_H

#include "base/os/file_io.h"

/* A key is two halves of 128 random bits, in hex. The first allows reading; both allow actions. */
#define PAGE_KEY_HALF 32
#define PAGE_KEY_SIZE 64

/* The body of a request: room for the longest value, with every byte escaped. Bytes. */
#define PAGE_REQUEST_SIZE_MAX (512 * 1024)
/* `strata page-request` prints this on both streams after each command. JSON never has it. */
#define PAGE_ANSWER_END '\x1e'

struct page_link {
    struct st_pathname dir; /* "": this user has no home directory */
    uint16_t port;
    char key[PAGE_KEY_SIZE + 1];
};

/* Sets out->dir in any case. False: there is no link yet. */
bool page_link_read(const char *state_dir, struct page_link *out);
/* Whether `given` is exactly these `size` characters of a key. Takes the same time for any text. */
bool page_key_matches(const char *given, const char *key, size_t size);

#endif
