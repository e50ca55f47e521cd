/* task_words.h - how people say what state a task is in, how urgent it is, and what it waits for.
 * Letter case does not matter. The texts have no markup: see st_md_words(). */
#ifndef ST_TASK_WORDS_H
#define ST_TASK_WORDS_H

#include "engine/markdown/markdown.h"

enum st_task_field {
    ST_FIELD_NONE,
    ST_FIELD_TITLE,
    ST_FIELD_STATUS,
    ST_FIELD_KEY,
    ST_FIELD_AGENT,
    ST_FIELD_PRIORITY,
    ST_FIELD_PARENT,
    ST_FIELD_DEPENDS,
    ST_FIELD_BLOCKS,
    ST_FIELD_COUNT,
};

/* Equal but for letter case, and for the choice between a space, - and _. */
bool st_word_same(struct st_str a, struct st_str b);
/* Whether the text is in a list of lower-case words with commas between them. A space in the list
 * also stands for - and _. */
bool st_word_in(struct st_str text, const char *list);
/* "", "-", "none", "n/a" and the like. */
bool st_word_is_none(struct st_str text);
/* For such a text: false if it has a remark, as "none, but ask Ann" has. */
bool st_word_is_only_none(struct st_str text);
/* What "Blocked by" or "Owner" names. A column has more names than a line below a task has. */
enum st_task_field st_word_field(struct st_str name, bool column);
/* The state that the text names and nothing else: "✅ Done". NULL if there is none. */
const char *st_word_known_state(struct st_str text);
/* The state of any status. Unknown words hold the task: "Ready for review" is ready_for_review. */
struct st_str st_word_state(struct st_md *md, struct st_str status);
/* Whether the state of a box says that the task is open, or in progress. */
bool st_word_is_to_do(struct st_str state);
/* Whether a status or a priority says more than its name: "blocked (no key yet)". */
bool st_word_has_remark(struct st_str text);
/* 0 to 4 for "P1", "1", "🔴 High" and the like. Otherwise -1. */
int st_word_priority(struct st_str text);
/* The same for a heading: "## P1" is a priority, "## 1" is none. */
int st_word_heading_priority(struct st_str heading);

enum st_box_found { ST_NO_BOX, ST_KNOWN_BOX, ST_UNKNOWN_BOX };
/* Takes a known box off the source of an item: "[x]", "\[ ]", "[✓]", "[in-progress]", "☐",
 * "`[x]`". */
enum st_box_found st_word_take_box(struct st_str *text, const char **state);

/* The name at the start of a title: "T012", "2.1", "PR-7", or the 3 of "Task 3:". Or "". */
struct st_str st_word_label(struct st_str title);
/* Takes "(deps): " off a text that follows a word, as in Conventional Commits' "chore(deps): bump it". */
bool st_word_take_commit_scope(struct st_str *text);
/* "T1", "task 2" and "2.1 and 3" do, "5 minutes" does not. */
bool st_word_names_tasks(struct st_str text);
/* The tasks that a text names, with commas: "A-1 and A-3", "tasks 2-4", "the map (#3 ✓)". */
struct st_str st_word_names(struct st_md *md, struct st_str text);
/* Whether those names are all that the text says. "A-1 after the rain" says more. */
bool st_word_is_only_names(struct st_str text);

#endif
