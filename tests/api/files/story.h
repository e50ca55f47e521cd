/*
 * story.h - saves, merges and answers on two replicas over several rounds, as rows of a table.
 *
 * The replicas `a` and `b` exchange their records through a third one, as they would through a
 * remote. No Git runs, so a story takes a fraction of a second. Each step happens later than the one
 * before it. `e` is no replica, but a directory for the files that a story expects.
 *
 * table_text.h explains how texts are written. Here a line can also stand for several:
 * "3*- fact %" gives "- fact 1", "- fact 2" and "- fact 3".
 */
#ifndef TEST_STORY_H
#define TEST_STORY_H

#include <stddef.h>

#define STEPS_MAX 32

typedef void story_step(const char *replica, const char *text);

/* A step is one call of `run` for each of its replicas, in their order. */
struct step {
    story_step *run;
    const char *replicas;
    const char *text;
};

/* Both replicas begin with the file's first text. */
struct story {
    const char *name;
    const char *file;
    const char *first_text;
    struct step steps[STEPS_MAX];
};

/* Runs each story as a test. Returns the exit code. */
int stories_play(const struct story *stories, size_t count);

/* --- what writers and replicas do ------------------------------------------------------------- */

story_step turn_to;        /* the next steps concern this file */
story_step save;           /* the whole text */
story_step append;         /* lines, with an editor */
story_step append_command; /* a line, with `strata append` */
story_step copy_from; /* the file of that replica, with an earlier time, as `rsync -t` sets it */
story_step edit;      /* "OLD/NEW" */
story_step cut_line;  /* the first line that has the text */
story_step restamp; /* replaces the first line that starts as the text does, up to its last colon */
story_step delete_file; /* no text */
story_step shell;       /* a command in the replica's directory */
story_step mark_read;   /* by this agent */
story_step update;      /* records the saves as those of this agent, or NULL */
story_step exchange;    /* no text */
story_step archive;     /* all records; no text */
story_step take;        /* answers the file's conflict with the version that has the text */
story_step restore;     /* answers the first large removal; with a text, there may be none */
story_step remember;    /* copies the replica's files into `e`; no text */

/* --- what must hold --------------------------------------------------------------------------- */

story_step text_is, text_has;
story_step sorted_lines_are;
story_step versions_are;       /* of all conflicts, sorted, with " / " between them */
story_step listed_is;          /* the texts that saves have overwritten unread */
story_step files_are_expected; /* they equal those of `e`; no text */
story_step nothing_is_pending; /* no conflict, large removal or problem with a file; no text */

/* clang-format off */
#define SYNCS(replicas)  {exchange, (replicas), NULL}
#define UPDATES(replica) {update, (replica), NULL}
#define IN(file)         {turn_to, "a", (file)}
/* clang-format on */

#endif
