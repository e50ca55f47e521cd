/*
 * ledger_notes.h - what the entries say about jobs, pruned keys and released records, and the rules do not keep.
 *
 *   'M' kind name 0   token run off-position job: the last grant of an operation or a lock to a job
 *   'M' 'r' replica 0 a dot as text: the last record that a release of this replica has named
 *   'M' 'g' lock 0 machine   token and path: a grant that guards this file, until its machine releases it
 *   'M' 'n' lock 0 machine   token and paths, each with a newline: the further files of that grant
 *   'M' 'p' parameters portable   nothing: a command with the first hash has had the second on some machine
 *   'M' 'f' grant 0   the text of the last release's note on the files of that lock or key
 *   'W' key 0         a hash of the parameters, and the exit code: a committed operation that was pruned
 *
 * No rule reads these rows. Strata 0.8.0 keeps those of a base, but makes none. So any may be missing.
 */
#ifndef ST_LEDGER_NOTES_H
#define ST_LEDGER_NOTES_H

#include "engine/strong/ledger/ledger.h"

struct st_grant_note {
    uint64_t token, run;
    uint64_t
        off_position; /* of the last entry in which an operator declared the job gone; 0: none */
    char job[ST_NAME_SIZE_MAX + 1];
};

/* From now on, the handle's requests for operations and locks name this job. `attempt` 0: unknown. */
void st_ledger_set_job(struct st_ledger *s, const char *name, uint64_t attempt);

/* The command by which an entry names a record that the next holder needs. It describes an operation that does
 * not exist, so earlier versions reach the same state. It borrows `text`. */
struct st_command st_released_record_command(struct st_dot record, struct st_buf *text);
/* Within a read: raises *out to the named records. */
enum st_code st_released_records_read(struct st_ledger *s, struct st_vector *out);

/* The command by which the request for a lock names the file that it guards, or a release names the files of its
 * grant. It counts only if that request or release succeeds. It borrows both texts. */
struct st_command st_grant_files_command(struct st_str grant, struct st_str text);
/* Within a read: appends the text that a release has last noted. ST_NOT_FOUND: none has. */
enum st_code st_grant_files_read(struct st_ledger *s, struct st_str grant, struct st_buf *out);

/* The same for the further files of a request for a lock. It counts only beside the first command. */
struct st_command st_further_files_command(struct st_str paths);

/* The grant of a lock that guards files. Its machine has not released it. */
struct st_guard {
    const char *lock;
    const char *path;    /* that the lock is named after; "": none */
    struct st_str files; /* that one and the further ones, each with a newline */
    uint64_t machine, token;
    bool is_dead; /* the holder has the lock no longer */
};
/* Not within a read. The visitor borrows the guard, and may read the ledger. */
enum st_code st_guard_each(struct st_ledger *s,
                           void (*visit)(void *arg, const struct st_guard *guard), void *arg);

/* The command by which the request for a key says that its parameters have this portable form. Each is the first half
 * of a hash. */
struct st_command st_portable_command(uint64_t parameters, uint64_t portable);
/* Within a read: whether a request has said so. */
bool st_portable_is_noted(struct st_ledger *s, uint64_t parameters, uint64_t portable);

/* The next three work within a read, but not within a scan. */

/* `kind` is ST_LEASE_NONE for an operation. Without a note on that grant, only out->token is set. */
enum st_code st_grant_note_read(struct st_ledger *s, enum st_lease_kind kind, struct st_str name,
                                uint64_t token, struct st_grant_note *out);
/* An operator may be wrong that a job is gone. If the job has pushed since, or its command runs here,
 * this gives *o its run back. The key of *o must not be lent by the store. */
enum st_code st_job_restore_run(struct st_ledger *s, struct st_operation *o);
enum st_code st_pruned_note_read(struct st_ledger *s, struct st_str key, uint64_t *parameters,
                                 uint64_t *exit_code);

/* --- for the other files of the ledger -------------------------------------------------------- */

bool st_entry_names_record(const struct st_entry *e);
/* Whether it asks for a lock, or for the run of a key. The entry of a job then names that job. */
bool st_command_asks_for_turn(const struct st_command *c);
/* st_due_apply(), which also updates the notes. `position` is that of the command's entry. */
enum st_code st_notes_apply(struct st_ledger *s, const struct st_entry *e, uint64_t position,
                            const struct st_command *c, struct st_ledger_result *result);
/* The same for a prune, which needs no entry. */
enum st_code st_notes_prune(struct st_ledger *s, const struct st_command *c,
                            struct st_ledger_result *result);

#endif
