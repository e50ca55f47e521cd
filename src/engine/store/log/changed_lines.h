/*
 * changed_lines.h - finds the lines of a log that another program changed, and repairs them.
 *
 * A line is *restored* only if its checksum fits, and the chain of checksums names it. So a source
 * of lines needs no trust, and a wrong guess does no harm.
 *
 * A line that no source has may get a *stand-in* (engine/core/record.h). It has the operations as they
 * read now, or none if they cannot be read. It keeps the dot, and the place in the chain. So later
 * records stay valid, no copy applies a record twice, and a later repair can restore the original.
 *
 * A repair holds the receive lock and the append lock. For each segment, it first stores the changed
 * lines in quarantine, and then replaces the file by a rename. If records move within the file, it
 * disowns the page before that, so the next process verifies the log and begins a new epoch.
 */
#ifndef ST_CHANGED_LINES_H
#define ST_CHANGED_LINES_H

#include "engine/store/log/log.h"
#include "engine/store/log/undo_replacements.h"

/* In quarantine/: what needs no more attention. */
#define ST_QUARANTINE_SETTLED ".settled"

/* One segment that is not as it was written. */
struct st_changed_segment {
    struct st_writer writer;
    uint64_t first;      /* its name */
    struct st_str lines; /* the changed ones, and stand-ins; lent */
    uint64_t line;       /* the number of the first of these, or of a missing one */
    size_t restored;     /* records that a source has */
    size_t changed;      /* records that no source has, and that can be read as they are now */
    size_t lost;         /* records that no source has, and that cannot be read */
    size_t stand_ins;    /* of an earlier repair, which stay */
    const uint64_t *lost_counters; /* lent */
    bool had_stand_ins;            /* among the restored records */
    bool damaged;                  /* readers fail at it */
    bool repairable;               /* a repair makes it readable */
    bool repaired;
};

/* Appends any text that may hold lines of the segment. */
typedef void st_line_source(void *arg, const struct st_changed_segment *s, struct st_buf *out);

struct st_line_repair {
    bool write;     /* false: only report */
    bool stand_ins; /* never in the ledger: a changed key would let an effect run again */
    struct st_replacements *replacements; /* borrowed; a source may add to them */
    st_line_source *const *sources;       /* then NULL */
    st_line_source *remains; /* what is still known of the lost records; it goes to quarantine */
    void (*report)(void *arg, const struct st_changed_segment *s);
    void *arg;
};

/* Goes through all records that count in the log at `dir`. It need not be able to open. */
[[nodiscard]] enum st_code st_lines_repair(const struct st_env *env, const struct st_alloc *alloc,
                                           const char *dir, const struct st_line_repair *how,
                                           struct st_fault *fault);

/* Undoes the replacements in the identity, if it needs that. The next open reports a failure. */
void st_identity_repair(const struct st_env *env, const struct st_alloc *alloc, const char *dir,
                        const struct st_replacements *replacements);

#endif
