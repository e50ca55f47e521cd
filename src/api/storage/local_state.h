/*
 * local_state.h - the table of the files that Strata keeps on a machine.
 *
 * Backups and redactions follow it, and `make manual` copies it to docs/reference/state-directory.md.
 * A file without a row may come from another version. So a backup copies it, and a redaction leaves it.
 */
#ifndef ST_LOCAL_STATE_H
#define ST_LOCAL_STATE_H

enum st_local_place {
    ST_IN_STATE,
    ST_IN_VIEWS, /* a worktree's own folder: views/, views/tree-<hash>/ or strata-views/ */
    ST_IN_GIT,   /* the common Git directory, or that of a worktree */
    ST_IN_USER,  /* $XDG_STATE_HOME/strata */
};

enum st_local_backup {
    ST_OMIT,
    ST_COPY,
    ST_EXPORT, /* a step of its own puts it into the backup */
};

enum st_local_redaction {
    ST_NO_TEXT,   /* it has at most names, paths and checksums */
    ST_UNREACHED, /* it may have a value, and keeps it */
    ST_OWN_STEP,  /* it has records, which redact_logs.c or the end of a sync deals with */
    /* The rest is for folders without a wildcard. redact_files.c sweeps each of their files. */
    ST_SWEEP_BYTES,
    ST_SWEEP_RECORDS,
    ST_SWEEP_ENTRIES, /* of a ledger */
    ST_SWEEP_OUTPUT,
    ST_SWEEP_TRANSCRIPTS,
    ST_SWEEP_OR_REPORT, /* for a value that Markdown has escaped */
    ST_SWEEP_OR_DELETE, /* likewise */
    ST_DELETE_IF_FOUND,
};

struct st_local_row {
    /* Patterns for fnmatch(), with spaces between them. One that ends with a slash covers a whole folder. */
    const char *names;
    enum st_local_backup backup;
    enum st_local_redaction redaction;
    const char *contents; /* for the manual, in Markdown */
};

/* The last row has no names. */
const struct st_local_row *st_local_rows(enum st_local_place place);
/* The first row that covers this path below the place, or NULL. The state includes its worktrees' folders. */
const struct st_local_row *st_local_row_of(enum st_local_place place, const char *path);

#endif
