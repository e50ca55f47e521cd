/* files.h - views and tracked files. Include it through strata.h. */
#ifndef STRATA_FILES_H
#define STRATA_FILES_H

/*
 * A view is a block of Markdown that shows a part of the state: "heartbeat", "facts" or "queue".
 * strata_files_update() records edits of its lines. Strata keeps the text outside the block. See
 * docs/concepts/views.md.
 */
typedef struct strata_view {
    const char *name;    /* strings are lent */
    const char *subject; /* facts: of this entity only; queue: of this channel; "" for all */
    const char *path;    /* relative to the work tree */
    bool committed; /* Git has the file: written after edits, and by strata_view_render() only */
    bool adopted;   /* a queue that is the whole file: see strata_view_adopt() */
} strata_view;

typedef struct strata_view_options {
    size_t size;
    const char *name;
    const char *subject; /* NULL: none */
    const char *path;    /* relative to the current directory; NULL: the view's usual file */
    bool committed;
} strata_view_options;

/* Adds the view and writes it. STRATA_EXISTS; STRATA_CONFLICT: the usual file has instructions for
 * agents, see the hint. */
int strata_view_add(strata *s, const strata_view_options *options, strata_view *out);
/* Records the view's edits, then removes its block. If that empties the file, deletes it. An
 * adopted queue keeps its lines.
 * subject and path may be NULL. STRATA_NOT_FOUND: no such view. */
int strata_view_remove(strata *s, const char *name, const char *subject, const char *path);
int strata_view_each(strata *s, int (*visit)(void *arg, const strata_view *v), void *arg);

typedef struct strata_adoption {
    size_t size;
    strata_view view;
    size_t added;             /* tasks that the workspace did not have */
    size_t known;             /* and those that it had */
    const char *earlier_text; /* the path of a copy of the file as it was; lent */
} strata_adoption;

/*
 * Makes an existing Markdown file the queue: takes in its tasks, and from then on reads and writes
 * them wherever they stand. They keep the numbers of their [seq:N] marks where those are free.
 * options->name is "queue". A queue view that the file has ends, and its lines stay.
 * With "heartbeat", the `- NAME: STATUS` lines of the file become statuses, and *out counts those.
 * STRATA_NOT_FOUND: there is no such file. STRATA_EXISTS: it is adopted already.
 * STRATA_INVALID: its tasks cannot be added, and nothing has changed.
 */
int strata_view_adopt(strata *s, const strata_view_options *options, strata_adoption *out);
/* Removes an adopted queue, and gives the file the text that it had before. The tasks stay, and a
 * notice names a copy of the last text. path NULL: the first adopted queue. */
int strata_view_restore(strata *s, const char *path);

/* If an edit would remove many things, Strata removes nothing, and records a conflict instead. Its
 * entity is "file:<path>", and its attribute is "12 facts, <id>" with this mark. To remove them,
 * pass strata_resolve() the value that begins with "remove them". The other one is "keep them". */
#define STRATA_MISSING_MARK " (missing)"

/* Whether a text has a view in it. */
bool strata_has_view(const char *text, size_t size);

/* Both sides changed this place. `line` counts from 1 in ours. The texts are borrowed. */
typedef void strata_overlap_visit(void *arg, size_t line, const char *base, size_t base_size,
                                  const char *ours, size_t ours_size, const char *theirs,
                                  size_t theirs_size);
/*
 * Merges three texts with views (base, ours, theirs) for Git. Outside the views it merges by
 * lines, and keeps both versions of an overlap. If the state has seen both sides of a view, it
 * records their edits and renders the state. Otherwise it merges the view's lines, and the next
 * strata_files_update() repairs the view.
 * Without a workspace, s is NULL. The caller frees *merged with free(3).
 */
int strata_view_merge(strata *s, const char *const texts[3], const size_t sizes[3],
                      strata_overlap_visit *overlap, void *arg, char **merged, size_t *size);

typedef struct strata_files_result {
    size_t taken_in; /* edits that became records */
    size_t written;  /* files */
} strata_files_result;

enum {
    STRATA_FILES_EDITS = 1,  /* only record edits; write only edited files */
    STRATA_FILES_ALL = 2,    /* look into every file, whatever its times say */
    STRATA_FILES_RENDER = 4, /* write views that Git has, too */
    /* The caller has just recorded the edits, so read only tracked files with new records. Since 0.7.0. */
    STRATA_FILES_NO_SCAN = 8,
};

/*
 * Merges three commits of a tracked file (base, ours, theirs) for Git. If the records of both
 * sides are here, the result is the shared text. Otherwise it keeps the lines of both. The
 * caller frees *merged with free(3). STRATA_NOT_FOUND: the file is not tracked here.
 */
int strata_file_merge(strata *s, const char *path, const char *const texts[3],
                      const size_t sizes[3], char **merged, size_t *size);

/*
 * Shares the lines of a file with all copies (docs/concepts/tracked-files.md). Strata compares an
 * edit with what its author had read (strata_file_seen), else with the text last written. The file
 * has up to 64 MB of UTF-8, and a line up to 245,760 bytes. path is relative to the current
 * directory. A pattern also covers files that appear later, here or on another replica. Since 0.7.0,
 * a path that ends with a slash tracks a directory, and shares deletions too.
 */
int strata_track(strata *s, const char *path);
int strata_untrack(strata *s, const char *path);
/* A tracked file, or a pattern; lent while it is visited. */
typedef struct strata_tracked {
    const char *path; /* from the top of the work tree */
    bool pattern;
    bool held; /* Git put its text there; Strata leaves it until it is edited */
    /* Since 0.7.0. */
    bool directory;    /* a tracked directory: path ends with a slash, and `pattern` is set too */
    bool in_directory; /* a file of such a directory */
} strata_tracked;
/* Visits the tracked files and patterns of the work tree. */
int strata_file_each(strata *s, int (*visit)(void *arg, const strata_tracked *file), void *arg);
/* Makes the file's current text the shared text. Lines that it lacks are removed on all copies.
 * For a directory: does so with the files that Git has put back, and deletes the missing ones. */
int strata_file_take(strata *s, const char *path);
/* Notes that the handle's agent has read the file. Its next edit is compared with this text. */
int strata_file_seen(strata *s, const char *path);
/* Appends a line of at most 65,536 bytes with one write, and flushes it. The file need not exist
 * or be tracked. */
int strata_append(strata *s, const char *path, const char *text, size_t size);
/* The files of a Git repository that have got such a line: on this copy, or anywhere under a landing
 * rule. Paths are relative to the work tree. The visitor must not call the handle. */
int strata_appended_each(strata *s, int (*visit)(void *arg, const char *path), void *arg);

/* Records the edits of views and tracked files, and writes the files that changed. If there is
 * nothing to do, it costs one stat(2) for each file. strata_next_notice() reports problems with
 * single files. result may be NULL. */
int strata_files_update(strata *s, unsigned flags, strata_files_result *result);

/*
 * Sleeps until a view, a tracked file or the state may have changed. After STRATA_OK, call
 * strata_files_update(); if *all is set, events were lost, so pass STRATA_FILES_ALL.
 * STRATA_TIMEOUT: nothing changed within wait_ms. Uses inotify(7) until strata_close().
 */
int strata_files_wait(strata *s, uint32_t wait_ms, bool *all);

#endif
