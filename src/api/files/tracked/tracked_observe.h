/*
 * tracked_observe.h - the code around tracked_decision.h: it gathers the facts, and carries out orders.
 *
 * Observing records nothing, and writes no file. Git and the history are slow to ask. So a fact stays zero if no rule can depend on it.
 */
#ifndef ST_TRACKED_OBSERVE_H
#define ST_TRACKED_OBSERVE_H

#include "api/files/tracked/tracked_decision.h"
#include "base/git/git.h"

/* Owns what the facts of one file borrow, and so must not move. All zero: empty. */
struct st_observation {
    struct st_buf file; /* as on disk */
    struct st_file_stamp stamp;
    int64_t read_ns;
    struct st_buf text, shown_text, older_text, contested;
    struct st_buf pulled_text, shared_text;
    struct st_document shown_lines;
    struct st_mark_facts *marks;
    struct st_buf head_text; /* of a joining file */
    /* If `track` ran before the records of other replicas came. */
    struct st_buf first_text;  /* what it recorded */
    struct st_buf others_text; /* the shared text without this replica's edits */
    struct st_buf own_lines;   /* the ids of the lines that are not in that text */
};

void st_observation_release(struct st_observation *seen);

/* --- tracked_observe.c ------------------------------------------------------------------------ */

/* Reads the file, and sets t->path. May receive records that Git has, and release t->text. */
int st_tracked_observe(struct st_tracked *t, enum st_file_request request,
                       struct st_observation *seen, struct st_file_facts *facts);
/* The same for a text that was displaced from the file. Needs t->text, and keeps it. */
int st_tracked_observe_displaced(struct st_tracked *t, struct st_str file,
                                 struct st_observation *seen, struct st_file_facts *facts);
/* Completes the facts of an update that has its files. The caller frees *directories. */
int st_update_observe(strata *s, struct st_file_facts *files, size_t count,
                      struct st_update_facts *update, struct st_directory_facts **directories);

/* --- open_files.c ----------------------------------------------------------------------------- */

/* Cuts the file that was just read to its saved part, or makes it ST_DISK_UNFINISHED. Notes in the entry
 * whether anything has to wait. */
int st_writers_observe(struct st_tracked *t, struct st_observation *seen,
                       struct st_file_facts *facts);

/* --- held_moves.c ----------------------------------------------------------------------------- */

/* Sets `held_move` of the vanished files. */
int st_held_moves_observe(strata *s, struct st_file_facts *files, size_t count);

/* --- tracked_git.c ---------------------------------------------------------------------------- */

/* Sets facts->git for a changed file. If Git cannot answer, the file has to wait: recording it could
 * remove lines on every replica. */
int st_git_observe(struct st_tracked *t, const struct st_observation *seen,
                   struct st_file_facts *facts);
/* Sets facts->pull of a file that is on disk. The other facts must be complete. */
int st_git_observe_pulled_text(struct st_tracked *t, struct st_observation *seen,
                               struct st_file_facts *facts);
/* Whether HEAD, or a commit before it, has these lines as the file. */
int st_git_has_committed(struct st_tracked *t, struct st_str lines, unsigned form, bool *has);
/* Appends the lines that HEAD has as the file, if any. */
int st_git_read_head(struct st_tracked *t, struct st_buf *lines);
/* During a pull: whether the file had these bytes when the pull began, and no earlier move of HEAD wrote them. */
bool st_git_has_set_aside(const struct st_tracked *t, struct st_str file);
/* No record shows a dropped version. So a committed text counts as one if its commit precedes all versions that are
 * left. The first function looks at all branches, and the second asks about HEAD's text. */
bool st_git_has_dropped_text(const struct st_tracked *t, struct st_str file);
bool st_git_head_is_dropped(const struct st_tracked *t);
/* The time of the first version that is left; 0: none was dropped. */
static inline uint64_t st_tracked_dropped_until_ms(const struct st_tracked *t)
{
    return t->resets.count > 0 ? t->resets.checkpoints[t->resets.count - 1].until_ms : 0;
}
/* Whether the file's last commit follows its first shared text. Also true if Git fails. Needs t->text. */
bool st_git_was_committed_since_shared(const struct st_tracked *t);

/* --- tracked_directory_git.c ------------------------------------------------------------------ */

/* The commits that HEAD was at before the first pull and after the last one. */
struct st_pulls {
    char before[ST_OBJECT_ID_SIZE], after[ST_OBJECT_ID_SIZE];
};

/* Whether nothing but pulls and commits has moved HEAD since the last update. Without a pull, the ids are "". */
bool st_git_only_pulled(strata *s, struct st_pulls *pulls);
/* The same, but there must be a pull, and it must have finished. */
bool st_git_find_pulls(strata *s, struct st_pulls *pulls);
/* Appends the paths that this worktree or its recent commits have deleted, each with a NUL. */
void st_git_list_deleted(strata *s, struct st_buf *out);
/* Sets `git.is_sparse` of the files. */
int st_git_observe_sparse(strata *s, struct st_file_facts *files, size_t count);
/* Sets `git.was_deleted` of the files that are new to a tracked directory. */
int st_git_observe_deleted(strata *s, struct st_file_facts *files, size_t count);

/* --- tracked_join.c --------------------------------------------------------------------------- */

/* Sets facts->join. Needs t->text. */
int st_join_observe(struct st_tracked *t, struct st_observation *seen, struct st_file_facts *facts);
/* As st_shared_past_get(), within the library. */
struct st_shared_past;
int st_shared_past_read(strata *s, const char *path, struct st_str bytes,
                        struct st_shared_past *out);
/* Takes back what `track` recorded before the records of other replicas came. */
int st_join_withdraw(struct st_tracked *t, const struct st_observation *seen);
/* Carries out ST_ACTION_COMBINE, ST_ACTION_OFFER, ST_ACTION_GIVE_WAY or ST_ACTION_PREVAIL. */
int st_join_record(struct st_tracked *t, const struct st_observation *seen,
                   const struct st_file_facts *facts, const struct st_file_order *order);

/* --- tracked_orders.c ------------------------------------------------------------------------- */

struct st_step {
    struct st_tracked *t;
    struct st_observation *seen;
    const struct st_file_facts *facts;
    const struct st_file_order *order;
};

/* Records, writes or removes the file, and updates its entry. Reads t->text anew. */
int st_step_carry_out(struct st_step step);
/* The same in two halves. The first records, and passes its code to the second. If it sets t->last_draft, the
 * first halves of other files may come in between, and share the push. */
int st_step_begin(struct st_step step);
int st_step_finish(struct st_step step, int code);
/* Only records the save of ST_ACTION_RECORD. Needs t->text. */
int st_step_record(struct st_step step);
/* Sets the entry's problem after an update that ended with this code. */
void st_tracked_note_outcome(struct st_tracked *t, int code);

/* --- tracked_edits.c -------------------------------------------------------------------------- */

/* Records `file`, a stored text with its form, as an edit of the order's base. Needs t->text. May take `shown`, the
 * lines that the file showed, which may be NULL. */
int st_tracked_record_order(struct st_tracked *t, struct st_str file,
                            const struct st_file_order *order, struct st_document *shown);
/* The same for lines, which leaves the form as it is. `action` says what the record notes besides. */
int st_tracked_record_lines(struct st_tracked *t, struct st_str lines, enum st_file_action action,
                            enum st_base_kind kind, uint64_t base_edits);

#endif
