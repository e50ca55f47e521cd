/*
 * removal_judge.h - which removals from tracked files are large enough to report. Pure.
 *
 * A file is *gone* if it was deleted, or if a save took most of its lines and either halved it or
 * replaced what many saves had built up. It is *lost* if, besides, a good part of its lines is in no
 * other file. So a rename, a rotation or a consolidation loses nothing. A removal is large if it
 * loses a whole folder or nearly all of one, or most of the workspace, or if the files that one update
 * loses have many lines together. No writer means to replace text with zeros, so that is always large.
 *
 * Agents rewrite state files and prune dated notes all day. The exceptions for that were chosen by
 * replaying the histories of public workspaces.
 */
#ifndef ST_REMOVAL_JUDGE_H
#define ST_REMOVAL_JUDGE_H

#include "base/pure/buffer.h"

/* The lost lines that make a large removal: about a screen. */
#define ST_LOST_LINES_MIN 20
/* The lines of this many saves have accumulated: nobody writes them anew as a routine. */
#define ST_ACCUMULATED_SAVES 5
/* The lost files that make a large removal of a whole folder, and of a whole workspace. */
#define ST_FOLDER_FILES_MIN    2
#define ST_WORKSPACE_FILES_MIN 3
/* The same if some files stay. */
#define ST_MOST_FILES_MIN 10

enum st_file_fate {
    ST_FATE_KEPT,
    ST_FATE_NEW, /* it came with the removal, so its folder has not kept it */
    ST_FATE_CUT, /* a save has removed lines */
    ST_FATE_DELETED,
    ST_FATE_ON_HOLD, /* missing here, and another pending item asks about that */
};

/* Only lines with a letter or a digit count. */
struct st_line_loss {
    size_t had;
    size_t removed; /* of those: no longer in the file */
    size_t missing; /* of those: in no other file either */
    size_t added;
    size_t in_new_files; /* of those that it had: in files that came with this update */
    size_t saves;        /* how many had written the removed lines */
    bool is_zeroed;      /* zeros have taken the place of text, as after a power cut */
};

/* A file of the worktree, or one that was deleted a short time ago. */
struct st_judged_file {
    const char *path;
    enum st_file_fate fate;
    bool is_fresh; /* it met that fate in this update */
    struct st_line_loss lines;
    size_t size_before, size_after;
    bool is_new;        /* it has no earlier text, whatever its fate is */
    bool defines_skill; /* so its loss is that of a whole skill */
    bool is_meant;      /* so a new text is an edit, and not what is left after an accident */
    const char *reason; /* the verdict: why it is part of a large removal; NULL: it is not */
    bool is_recreated;  /* with a reason: it went with its folder, and was written anew */
};

/* Sets the reasons. False: out of memory. */
bool st_removals_judge(struct st_judged_file *files, size_t count);

/* Whether a file of a reported removal has nearly all of its lines again. */
bool st_loss_is_repaired(struct st_line_loss lines);
/* Whether nearly all of its removed lines have turned up in other files. */
bool st_loss_is_moved(struct st_line_loss lines);
/* Whether new files have all of its lines. */
bool st_loss_is_renamed(struct st_line_loss lines);

#endif
