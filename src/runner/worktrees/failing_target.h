/*
 * failing_target.h - remembers that a target branch fails its check, so that prompts can say so.
 *
 * <state>/work/failing-MARK, with the mark of the rules, has the id of the Git tree on its first line, and
 * then the check's output. It says nothing about any other tree.
 */
#ifndef ST_FAILING_TARGET_H
#define ST_FAILING_TARGET_H

#include "runner/worktrees/worktree_setup.h"

/* `output` NULL: the check has passed. The note is an extra, so a failure is ignored. */
void failing_target_note(struct host *h, const struct tree_rules *rules, const char *revision,
                         const char *output);
/* The output; see host_format(). NULL: this revision is not known to fail. */
const char *failing_target_output(struct host *h, const struct tree_rules *rules,
                                  const char *revision);

#endif
