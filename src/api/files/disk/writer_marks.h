/*
 * writer_marks.h - what the agents of this worktree have read of a file, and who is about to write it.
 *
 * The marks lie with the file, not with the agent, so any process that records a save finds them.
 * <home>/marks/<checksum of the path, hex> has a line for each, the oldest first:
 *
 *   <kind> <agent> <time, ms> <checksum of the coming text> <content>:<base> [<first>-<last> ...]
 *
 * See file_list.h for the content and the base. The ranges are the agent's own edits since then.
 */
#ifndef ST_WRITER_MARKS_H
#define ST_WRITER_MARKS_H

#include "api/files/versions/tracked.h"

/* The marks of one file. An agent whose mark is pushed out counts as one that never read it. */
#define ST_MARKS_MAX 64
/* An agent that saves more often than this between the edits of others, and never reads, loses its
 * mark. */
#define ST_OWN_RANGES_MAX 16

/* An agent has at most one mark of a past read, and one of a running tool call. */
enum st_file_mark_kind {
    ST_MARK_READ = 'r', /* counts once the writer is known to be this agent */
    ST_MARK_RACED =
        'x',            /* the same, but the file changed during the read; this is the older text */
    ST_MARK_SEEN = 's', /* by `track --seen`: the next save is probably this agent's */
    ST_MARK_SPENT = 'u',   /* the same, after another process took a save for this agent's */
    ST_MARK_USED = 'k',    /* the same after its save: it still tells what the agent has seen */
    ST_MARK_READING = 'b', /* its tool is about to read the file */
    ST_MARK_WHOLE = 'w',   /* its tool is about to write the whole file */
    ST_MARK_PATCH = 'p',   /* its tool is about to change a part */
    ST_MARK_DONE = 'd',    /* that write is recorded, and the hook after it is still to come */
};

struct st_file_mark {
    enum st_file_mark_kind kind;
    char agent[ST_AGENT_SIZE_MAX + 1];
    uint64_t time_ms;
    uint64_t coming; /* 0: not known */
    uint64_t content;
    char base[ST_ID_SIZE];
    struct st_edit_range own[ST_OWN_RANGES_MAX];
    size_t own_count;
};

struct st_file_marks {
    struct st_file_mark list[ST_MARKS_MAX];
    size_t count;
};

/* A mark of the text that the file shows. */
struct st_file_mark st_file_mark_of(strata *s, const struct st_file_entry *e,
                                    enum st_file_mark_kind kind, const char *agent);
bool st_file_mark_is_of_call(const struct st_file_mark *mark);
/* The text that the file showed when the mark was made. False: that is not known any more. */
bool st_file_mark_shown(struct st_tracked *t, const struct st_file_mark *mark,
                        struct st_shown *out);

/* The file with the marks of `path`, in the worktree whose lists are in `home`. */
struct st_pathname st_file_marks_path(const char *home, const char *path);
/* Marks are hints, so those that cannot be read count as absent. */
void st_file_marks_load(strata *s, const char *path, struct st_file_marks *out);
struct st_file_mark *st_file_marks_find(struct st_file_marks *marks, const char *agent,
                                        bool of_call);
void st_file_marks_put(struct st_file_marks *marks, struct st_file_mark mark);
/* `mark` may be NULL. */
void st_file_marks_drop(struct st_file_marks *marks, struct st_file_mark *mark);
[[nodiscard]] int st_file_marks_save(strata *s, const char *path,
                                     const struct st_file_marks *marks);
void st_file_marks_forget(strata *s, const char *path);
/* The save of t->writer is recorded, and the file is written. */
void st_file_marks_advance(struct st_tracked *t);

#endif
