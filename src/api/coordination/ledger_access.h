/* ledger_access.h - how the library opens, reads, writes and receives the ledger. */
#ifndef ST_LEDGER_ACCESS_H
#define ST_LEDGER_ACCESS_H

#include "api/handle/handle.h"
#include "api/internal/remote_ledger.h"
#include "engine/strong/ledger/git_ledger.h"
#include "engine/strong/ledger/ledger.h"

/* Leases and operations with a longer term would outlive any program. Milliseconds: 30 days. */
#define ST_TERM_MS_MAX (30ull * 24 * 3600 * 1000)

/* Opens the handle's ledger if needed; resets the arena. */
int st_lib_ledger_open(strata *s);
/* The same, but creates an empty ledger that does not decide if there is none. */
int st_lib_ledger_found(strata *s);
/* The same, but checks a name first. Errors call the name `what`. */
int st_lib_ledger_open_for(strata *s, const char *what, const char *name);
/* The same, but STRATA_READ_ONLY if the handle cannot write. */
int st_lib_ledger_open_writable(strata *s);
/* Passes on the result of a call of the ledger. Its fault becomes the handle's error. */
int st_lib_ledger_code(strata *s, enum st_code code);
/* st_ledger_submit() in the name of the handle's agent and incarnation. With s->grant_hooks, the files follow. */
[[nodiscard]] int st_lib_submit(strata *s, struct st_command *commands, size_t count,
                                struct st_ledger_result *results);
/* The same without the files. */
[[nodiscard]] int st_lib_submit_plain(strata *s, struct st_command *commands, size_t count,
                                      struct st_ledger_result *results);

/* Files come later in the order of folders, so api/grants/grants.c supplies these. */
struct st_grant_hooks {
    int (*submit)(strata *s, struct st_command *commands, size_t count,
                  struct st_ledger_result *results);
    /* The caller is about to get the saved result of this key. */
    void (*before_replay)(strata *s, struct st_str key);
};

/* Begins a read of the open ledger. Pass the result of the read to st_lib_ledger_end(). */
int st_lib_ledger_begin(strata *s);
/* Opens it and begins to read. */
int st_lib_ledger_read(strata *s);
int st_lib_ledger_end(strata *s, enum st_code got);
/* STRATA_UNAVAILABLE, with a hint, if another copy decides. Call it outside a read. */
int st_lib_decides(strata *s);
/* The same, and also if this machine is cut off. It precedes an entry that no caller asked for. */
int st_lib_reaches(strata *s);
/* The same, but waits: the next read has all that was ordered before. */
int st_lib_confirm(strata *s);
/* If the ledger is on a Git remote, st_git_ledger_refresh(). No other engine needs it. */
int st_lib_refresh(strata *s, uint64_t age_ms);
/* For upkeep that st_lib_reaches() has refused. True: the ledger is on a Git remote, and the background
 * process will do it. */
[[nodiscard]] bool st_lib_leave_upkeep(strata *s);
/* Whether a lease's holder is this handle's agent. Agents are named after their directory, so two clones
 * have namesakes. In a cluster, one agent may use several machines. */
bool st_lib_is_caller(strata *s, const char *holder, bool is_here);
/* Whether such a namesake holds the lease. */
bool st_lib_is_namesakes(strata *s, const struct st_lease *lease);
/* Whether the client of the lease's agent is known to have ended. The holder must end with a NUL. */
bool st_lib_client_ended(strata *s, const struct st_lease *lease);
/* Sets the error for an agent whose name a later registration has taken over. */
int st_lib_replaced(strata *s);
/* Checks evidence, a reason or a person's name. Errors call the text `what`. */
int st_lib_text_check(strata *s, const char *what, const char *text, bool needed);

/* Sets the tag of the handle's records and entries (api/handle/request_tag.h). 0: none. */
void st_lib_set_tag(strata *s, uint64_t tag);
/* Upkeep writes what others have caused. If it had the tag, a resumed request would take that for
 * its own work. So the handle works for no request until st_untagged_end(). */
struct st_untagged {
    strata *s;
    struct st_request_tag request;
};
struct st_untagged st_untagged_begin(strata *s);
void st_untagged_end(struct st_untagged *untagged);

/* The agent's name for a message. */
const char *st_agent_shown(const char *agent);

/* Copies a text into the arena, with a NUL behind it. False: out of memory. */
bool st_lib_keep(strata *s, struct st_str *text);
/* Reads a lease, within a read. An unknown one has token 0. Its holder is kept in the arena. */
enum st_code st_lib_lease_get(strata *s, enum st_lease_kind kind, const char *name,
                              struct st_lease *out);
/* The same, with begin and end. */
int st_lib_lease_read(strata *s, enum st_lease_kind kind, const char *name, struct st_lease *out);

/* The rest of that lock's lease. 0: the fencing token is stale, or the ledger cannot be read. */
uint64_t st_lock_left_ms(strata *s, const char *name, uint64_t token);
bool st_lock_is_held(strata *s, const char *name);
/* The ledger has a lock for each spelling of a file's path, but they must exclude each other. `path` counts from the top.
 * STRATA_TIMEOUT: one that is not `name` was granted before `token`; *out names its holder. */
int st_lock_check_spellings(strata *s, const char *name, const char *path, uint64_t token,
                            strata_lock *out);

struct st_leases {
    struct st_lease lease;
    struct st_leases *next;
};
/* Opens the ledger, and lists its held leases of a kind, even those whose term is over. The list and
 * its strings are kept in the arena. For claims, `holder` (may be NULL) selects one agent. */
int st_lib_leases(strata *s, enum st_lease_kind kind, const char *holder, struct st_leases **out);
/* The same for all claims, as this replica last heard of them. It never waits for a remote or a cluster. */
int st_lib_known_claims(strata *s, struct st_leases **out);

/* An entry of the ledger that is being built. */
struct st_request {
    struct st_command commands[ST_REQUEST_COMMANDS_MAX];
    struct st_ledger_result results[ST_REQUEST_COMMANDS_MAX];
    size_t count;
    struct st_ledger_result last; /* of the last command */
};
void st_request_add(struct st_request *r, struct st_command c);
/* Adds the lapse or rearm that must precede a request for this lease, if there is one. */
void st_request_expire(strata *s, struct st_request *r, const struct st_lease *lease);
[[nodiscard]] int st_request_submit(strata *s, struct st_request *r);
/* The end of a term that begins now. */
struct st_deadline st_lib_deadline(strata *s, uint64_t term_ms);

/* Splits the ledger's name of a reservation into the pattern and *tree, the work tree's id. */
struct st_str st_reservation_pattern(struct st_str name, struct st_str *tree);
/* Receives the ledger of another copy. A failure becomes a notice. `joined`: this copy was empty
 * before. */
void st_lib_ledger_merge(strata *s, const char *state_dir, bool joined);
/* The same for a directory that holds only `strong`, and is known to belong to this workspace. */
void st_lib_ledger_take(strata *s, const char *state_dir, bool joined);
/* As st_lib_ledger_found(). A ledger from before the join is set aside, if st_ledger_check_join() allows that. */
int st_lib_ledger_found_joined(strata *s);
/* Compares the ledger with a head that this copy has published (st_ledger_hold_to). Position 0: the
 * state is known to be restored. If the copy stops deciding, a notice says so. */
void st_lib_ledger_hold_to(strata *s, uint64_t generation, uint64_t position, const char *head);

#endif
