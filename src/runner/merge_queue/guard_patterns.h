/*
 * guard_patterns.h - the patterns of `--guard`, and those that fit a check. Pure.
 *
 * A pattern reads as in .gitignore. Without a slash inside, it matches at any depth, and otherwise from
 * the top. It also matches all below a folder that it matches. Many file systems ignore the case of
 * letters, so a pattern does too. A list has one pattern on each line, and the last one that matches counts.
 * One that begins with ST_GUARD_EXEMPTION exempts files, but no link or submodule.
 *
 * A build file defines the check, but also lists sources and dependencies, which ordinary work changes. So
 * FILE::NAME guards only the *entries* of that name; see guard_entries.h.
 */
#ifndef ST_LANDING_GUARD_PATTERNS_H
#define ST_LANDING_GUARD_PATTERNS_H

#include "base/git/git_members.h"

/* `leads_on`: the path is a symbolic link or a submodule. It then also matches if the pattern names it as a
 * folder on the way, since it decides what is found there. */
bool guard_matches(struct st_str patterns, const char *path, bool leads_on);
/* Appends a rule's patterns. One that matches from the top also matches from the top of each member. */
void guard_add_patterns(struct st_buf *out, const char *patterns, const struct st_members *members);
/* Appends a line that matches where the link at `path` points. Nothing, if that is outside the project. */
void guard_add_destination(struct st_buf *patterns, const char *path, const char *destination);
/* Appends the text in small letters. Returns the text of `out`. */
const char *guard_fold(struct st_buf *out, struct st_str text);

/* Compares one name, in which * also stands for a slash. */
bool guard_name_matches(struct st_str pattern, struct st_str name);
/* Takes patterns off the list, up to one that names entries of this file. Returns its NAME, or nothing. */
struct st_str guard_next_entry(struct st_str *patterns, const char *path);

/* Appends the lines for what defines this check, and what ordinary work leaves alone. */
void guard_add_definition(struct st_buf *patterns, const char *check);
/* Appends those for the scripts of package.json that a shell line names, as in `npm run NAME`. `line` may be NULL. */
void guard_add_scripts(struct st_buf *patterns, const char *line);
/* Appends the lines for all files that tell the tools of this check what to run. */
void guard_add_tool_files(struct st_buf *patterns, const char *check);

#define GUARD_TESTS                                                                                \
    "test\ntests\n__tests__\nspec\ntest.*\ntests.*\ntest_*.*\n*_test.*\n*.test.*\n*.spec.*"        \
    "\nconftest.py"
/* What runs with a person's rights later: CI, hooks, and the project's settings for clients. */
#define GUARD_AUTOMATION                                                                           \
    ".github\n!.github/FUNDING.yml\n!.github/ISSUE_TEMPLATE\n!.github/ISSUE_TEMPLATE.md\n"         \
    "!.github/PULL_REQUEST_TEMPLATE\n!.github/PULL_REQUEST_TEMPLATE.md\n"                          \
    ".gitlab-ci.yml\n.gitea\n.forgejo\n.circleci\nJenkinsfile\n.husky\n.githooks\n.pre-"           \
    "commit-config.yaml\n*lefthook*\n.claude\n"                                                    \
    ".mcp.json\n.codex\n.gemini\n.cursor\n.opencode\nopencode.json*"

#endif
