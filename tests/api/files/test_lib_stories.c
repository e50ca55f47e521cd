/* test_lib_stories.c - saves and merges of one tracked file, as a table. See story.h. */
#include "story.h"

/* clang-format off */
#define BEAT_ROUND(time)                                                                           \
    {restamp, "a", "Last check: " time " on a"},                                                   \
    {restamp, "b", "Last check: " time " on b"},                                                   \
    SYNCS("aba"),                                                                                  \
    {sorted_lines_are, "a", "|# Beat|- inbox|Last check: " time " on a|Last check: " time " on b"}, \
    {versions_are, "a", "Last check: " time " on a / Last check: " time " on b"}

#define MAIL(last) "{'job':'mail','last':'" last "'}"
#define MAIL_ROUND(number)                                                                         \
    {restamp, "a", MAIL(number "a")}, UPDATES("a"),                                                \
    {restamp, "b", MAIL(number "b")}, UPDATES("b"),                                                \
    SYNCS("aba")

#define DONE_1 "{'id': 1, 'status': 'done at 9'}"
#define OPEN(id) "{'id': " id ", 'status': 'open'}"

static const struct story stories[] = {
    {"a status line has one version of each replica at most",
     "beat.md", "# Beat|Last check: never||- inbox", {
        BEAT_ROUND("10.01"),
        BEAT_ROUND("10.02"),
        BEAT_ROUND("10.03"),
    }},
    {"a conflict stays open while each replica syncs once after its save",
     "beat.md", "# H|Last check: never", {
        {restamp, "a", "Last check: 1 on a"}, UPDATES("a"),
        {restamp, "b", "Last check: 1 on b"}, UPDATES("b"),
        SYNCS("ab"),
        {restamp, "a", "Last check: 2 on a"}, UPDATES("a"),
        {restamp, "b", "Last check: 2 on b"}, UPDATES("b"),
        SYNCS("abab"),
        {versions_are, "a", "Last check: 2 on a / Last check: 2 on b"},
    }},
    {"a conflict lists the edited version only",
     "beat.md", "- at 0", {
        {save, "a", "- at 1"},
        {save, "b", "- at 2"}, SYNCS("abab"),
        {edit, "a", "at 1/at 3"}, UPDATES("a"),
        {edit, "a", "at 3/at 4"},
        {versions_are, "a", "- at 2 / - at 4"},
    }},
    {"rows that both replicas update in each round do not pile up",
     "jobs.jsonl", MAIL("0") "|{'job':'cal'}", {
        MAIL_ROUND("1"),
        MAIL_ROUND("2"),
        MAIL_ROUND("3"),
        {sorted_lines_are, "a", "{'job':'cal'}|" MAIL("3a") "|" MAIL("3b")},
    }},
    {"a row that has just arrived is corrected under its id, and kept beside another id",
     "log.jsonl", "", {
        {save, "a", OPEN("1")}, SYNCS("ab"),
        {save, "b", DONE_1}, SYNCS("ba"),
        {text_is, "a", DONE_1},
        {save, "a", DONE_1 "|" OPEN("2")}, SYNCS("ab"),
        {save, "b", DONE_1 "|" OPEN("21")}, SYNCS("b"),
        {text_is, "b", DONE_1 "|" OPEN("2") "|" OPEN("21")},
    }},
    {"two rewrites of one entry each stay whole",
     "M.md", "idle|8080", {
        {save, "a", "## old||text|paid"}, SYNCS("ab"),
        {save, "b", "## b||of b"},
        {save, "a", "## a||of a|paid"}, SYNCS("ab"),
        {text_has, "b", "## a||of a|paid"},
        {text_has, "b", "## b||of b"},
    }},
    {"a save from an older text is not listed for a line that has only moved",
     "n.md", "- one|- two|- three", {
        {mark_read, "a", "ann"},
        {save, "b", "- three|- one|- two"}, SYNCS("ba"),
        {save, "a", "- zero|- one|- two|- three"},
        {update, "a", "ann"},
        {sorted_lines_are, "a", "- one|- three|- two|- zero"},
        {listed_is, "a", ""},
    }},
    {"two replicas that create a deleted file anew keep what they removed from it since",
     "M.md", "# Memory|- port: 80|- tea", {
        {delete_file, "a", NULL}, SYNCS("ab"),
        {save, "a", "- of a|- draft of a"},
        {save, "b", "- of b"},
        UPDATES("a"),
        {save, "a", "- of a"}, SYNCS("aba"),
        {sorted_lines_are, "a", "- of a|- of b"},
    }},
    {"a file that is overwritten unread is listed",
     "M.md", "# Memory|- port: 80|- tea", {
        {save, "b", "# Memory|- mine"},
        {listed_is, "b", "- port: 80|- tea"},
    }},
    {"two opposite answers do not lose both versions silently",
     "plan.md", "# Plan|- on Monday|- lunch", {
        {save, "a", "# Plan|- on Tuesday|- lunch"},
        {save, "b", "# Plan|- on Friday|- lunch"}, SYNCS("abab"),
        {cut_line, "a", "Friday"},
        {take, "b", "Friday"}, SYNCS("aba"),
        {versions_are, "a", "- on Friday / - on Tuesday"},
        {take, "a", "Friday"}, SYNCS("ab"),
        {text_is, "ab", "# Plan|- on Friday|- lunch"},
        {nothing_is_pending, "ab", NULL},
    }},
    {"two opposite answers about a move lose no task, and each version keeps its place",
     "queue.md", "## R|- pay|## Doing|## Done", {
        {save, "a", "## R|## Doing|- pay|## Done"},
        {save, "b", "## R|## Doing|## Done|- pay"}, SYNCS("abab"),
        {cut_line, "a", "pay"},
        {take, "b", "Doing"}, SYNCS("aba"),
        {take, "a", "Done"}, SYNCS("ab"),
        {text_is, "ab", "## R|## Doing|## Done|- pay"},
        {nothing_is_pending, "ab", NULL},
    }},
    {"of two opposite choices, the later holds, also if another section has the same line",
     "jobs.md", "## A|- status: open|## B|- status: done", {
        {save, "a", "## A|- status: done|## B|- status: done"},
        {save, "b", "## A|- status: dropped|## B|- status: done"}, SYNCS("abab"),
        {take, "a", "dropped"},
        {take, "b", "done"}, SYNCS("aba"),
        {text_is, "ab", "## A|- status: done|## B|- status: done"},
        {nothing_is_pending, "ab", NULL},
    }},
    {"each conflict gets its later choice, and other edits stay",
     "site.md", "# Site|- port: 80|- tea|- host: a|- milk", {
        {save, "a", "# Site|- port: 81|- tea|- host: b|- milk"},
        {save, "b", "# Site|- port: 82|- tea|- host: c|- milk"}, SYNCS("abab"),
        {take, "a", "81"},
        {take, "b", "82"},
        {take, "b", "host: c"},
        {take, "a", "host: b"},
        {append, "b", "- rice"}, SYNCS("baba"),
        {text_is, "ab", "# Site|- port: 82|- tea|- host: b|- milk|- rice"},
        {nothing_is_pending, "ab", NULL},
        {append, "a", "- salt"}, SYNCS("ab"),
        {text_is, "ab", "# Site|- port: 82|- tea|- host: b|- milk|- rice|- salt"},
        {nothing_is_pending, "ab", NULL},
    }},
    {"of two opposite choices about a move, the later places the task",
     "queue.md", "## R|- pay|## Doing|## Done", {
        {save, "a", "## R|## Doing|- pay|## Done"},
        {save, "b", "## R|## Doing|## Done|- pay"}, SYNCS("abab"),
        {take, "a", "Done"},
        {take, "b", "Doing"}, SYNCS("aba"),
        {text_is, "ab", "## R|## Doing|- pay|## Done"},
        {nothing_is_pending, "ab", NULL},
    }},
    {"of two opposite answers about a JSON value, the one that changes the file holds",
     "site.json", "{\"port\": 80}", {
        {save, "a", "{\"port\": 8080}"},
        {save, "b", "{\"port\": 9090}"}, SYNCS("abab"),
        {take, "a", "8080"},
        {take, "b", "9090"}, SYNCS("aba"),
        {text_is, "ab", "{\"port\": 8080}"},
        {nothing_is_pending, "ab", NULL},
    }},
    {"if the check rejects a merge, the file has the later save, and the other is on offer",
     "site.yaml", "db:|  host: x", {
        {save, "a", "db:|    host: x"},
        {save, "b", "db:|  host: x|  port: 1"}, SYNCS("abab"),
        {text_is, "ab", "db:|  host: x|  port: 1"},
        {versions_are, "a", "db:|    host: x / db:|  host: x|  port: 1"},
        {take, "a", "    host"}, SYNCS("ab"),
        {text_is, "ab", "db:|    host: x"},
        {nothing_is_pending, "ab", NULL},
    }},
    {"a merge stays right if one save was archived before it",
     "q.md", "- t|- u", {
        {save, "a", "- t"}, UPDATES("a"),
        {save, "b", "- t|- u|  - by Ida"}, UPDATES("b"),
        {archive, "b", NULL}, SYNCS("ababab"),
        {text_is, "ab", "- t|- u|  - by Ida"},
    }},
};
/* clang-format on */

int main(void)
{
    return stories_play(stories, sizeof stories / sizeof *stories);
}
