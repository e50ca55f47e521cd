/*
 * guess.h - the part of the decision that guesses what a writer without a mark has not seen.
 *
 * A save that lacks a line of another writer either removes it, or was made from an older text. The
 * second is likely only if the line has come into this file lately. Then an addition is kept, and a
 * replacement goes to the later writer. Either guess is listed, unless the writer must have seen the
 * line.
 *
 * A line may arrive days after it was written. So the file's entry has its recent *arrivals*, the
 * oldest first: "<edits before>@<time, ms>,".
 */
#ifndef ST_GUESS_H
#define ST_GUESS_H

#include "engine/entries/entries.h"
#include "engine/eventual/tracked_text.h"

struct st_guess_facts {
    const char *path;
    bool is_code;
    const struct st_document *shown;
    struct st_str text;
    struct st_str moved;     /* lines that the save lacks, and that another file has gained */
    struct st_str contested; /* lines that are versions of open conflicts */
    uint64_t time_ms;
    const char *arrivals;
    uint64_t
        granted_ms; /* the writer has seen what was there by then (grant_marks.h); 0: no grant is open */
    uint64_t received_edits; /* so many of the newest are other replicas' edits, or imports */
    uint64_t replica;
    const char *author;
    const char *finder;       /* whose command found the save; it may well be the writer */
    uint64_t finder_has_read; /* the edits that its read mark covers */
    bool is_blind;            /* the hooks know that the writer has never read the file */
};

/* A run of which the save lacks lines that its writer may not have seen. */
struct st_unseen_run {
    struct st_run_id id;
    bool is_kept; /* false: its lines go, and are listed */
};

/* All zero: the writer has seen everything. */
struct st_guess {
    struct st_unseen_run *runs; /* sorted by id */
    size_t count;
    bool keeps_lines;
};

/* Whether the guess needs lines from before the horizon of `shown`. Reads only `shown`, `time_ms`, `arrivals`
 * and `author`, which is NULL if it is not known yet. */
bool st_guess_needs_history(const struct st_guess_facts *facts);
/* Release *out in any case. False: out of memory. */
bool st_guess_unseen(const struct st_guess_facts *facts, struct st_guess *out);
void st_guess_release(struct st_guess *guess);
/* NULL: the writer has seen that run. */
const struct st_unseen_run *st_guess_find(const struct st_guess *guess, struct st_run_id id);

/* Appends the arrivals after the file has received the edits that follow its first `edits`. */
void st_arrivals_extend(const char *arrivals, uint64_t edits, uint64_t now_ms, struct st_buf *out);

#endif
