/* test_lib_kept_entries.c - concurrent edits keep every entry, and a carried one counts once. See story.h. */
#include "story.h"

/* clang-format off */
#define ENTITY(name, type, seen) \
    "{'type':'entity','name':'" name "','entityType':'" type "','observations':[" seen "]}"
#define ANN       ENTITY("Ann", "person", "'tea'")
#define BOB(seen) ENTITY("Bob", "person", seen)

#define ENDS_AS(text) SYNCS("aba"), {text_is, "ab", (text)}, {nothing_is_pending, "ab", NULL}

static const struct story stories[] = {
    {"equal rows and events are two entries, and each can be removed",
     "spent.csv", "item,eur|tea,2", {
        {append, "ab", "coffee,3"},
        ENDS_AS("item,eur|tea,2|coffee,3|coffee,3"),
        {append, "ab", "coffee,3"},
        ENDS_AS("item,eur|tea,2|4*coffee,3"),
        {cut_line, "b", "coffee"}, SYNCS("b"),
        ENDS_AS("item,eur|tea,2|3*coffee,3"),
        IN("events.jsonl"),
        {save, "a", "{'event':'start'}"}, SYNCS("ab"),
        {append, "ab", "{'event':'click'}"},
        ENDS_AS("{'event':'start'}|2*{'event':'click'}"),
    }},
    {"equal lines of the command append are two entries, also in a new file",
     "day.md", "- got up", {
        {append_command, "ab", "- pill"},
        ENDS_AS("- got up|- pill|- pill"),
        {append_command, "ab", "- soup"},
        {append_command, "ab", "- tea"},
        ENDS_AS("- got up|- pill|- pill|- soup|- tea|- soup|- tea"),
        {listed_is, "ab", ""},
        IN("next.md"),
        {append_command, "ab", "- pill"},
        ENDS_AS("- pill|- pill"),
    }},
    {"equal first rows of a file that was empty are two entries, below one header",
     "other.md", "- got up", {
        IN("spent.csv"),
        {save, "a", ""}, SYNCS("ab"),
        {save, "ab", "item,eur|coffee,3"},
        ENDS_AS("item,eur|coffee,3|coffee,3"),
    }},
    {"no entry is lost or doubled while equal appends keep crossing",
     "beat.log.txt", "start", {
        {append_command, "ab", "up"}, SYNCS("ab"),
        {append_command, "ab", "up"}, SYNCS("ab"),
        {append_command, "ab", "up"}, SYNCS("ba"),
        {append_command, "ab", "up"}, {archive, "b", NULL},
        ENDS_AS("start|8*up"),
    }},
    {"a heading that both append counts once, whatever follows it",
     "day.md", "- got up", {
        {append_command, "ab", "## Noon"},
        {append_command, "ab", "- pill"},
        {append_command, "a", "- soup"},
        {append_command, "b", "- salad"}, SYNCS("aba"),
        {sorted_lines_are, "ab", "## Noon|- got up|- pill|- pill|- salad|- soup"},
    }},
    {"a line and a count that a tool has copied count once",
     "day.md", "- got up", {
        {append, "a", "- pill"}, UPDATES("a"),
        {copy_from, "b", "a"}, UPDATES("b"),
        ENDS_AS("- got up|- pill"),
        IN("state.json"),
        {save, "a", "{'sent': 41}"}, SYNCS("ab"),
        {save, "a", "{'sent': 42}"},
        {copy_from, "b", "a"},
        ENDS_AS("{'sent': 42}"),
    }},
    {"equal lines in different places are no copy",
     "jobs.yaml", "a:|  s: open|b:|  s: open", {
        {save, "a", "a:|  s: done|  ok: 1|b:|  s: open"},
        {save, "b", "a:|  s: open|b:|  s: done|  ok: 1"},
        ENDS_AS("a:|  s: done|  ok: 1|b:|  s: done|  ok: 1"),
    }},
    {"a file that both replicas find counts once",
     "day.md", "- got up", {
        IN("copy.md"),
        {save, "ab", "- one|- two"},
        ENDS_AS("- one|- two"),
    }},
    {"two counts are a conflict that offers their sum",
     "state.json", "{'sent': 41}", {
        {save, "ab", "{'sent': 42}"}, SYNCS("aba"),
        {text_is, "ab", "{'sent': 42}"},
        {versions_are, "ab", "42 / 43"},
        {take, "a", "43"},
        ENDS_AS("{'sent': 43}"),
    }},
    {"a line that is added again survives the other's removal",
     "shopping.md", "- bread|- milk|- tea", {
        {cut_line, "ab", "milk"}, UPDATES("ab"),
        {save, "a", "- bread|- milk|- tea"},
        ENDS_AS("- bread|- milk|- tea"),
    }},
    {"a line that is added again survives if the other has put another in its place",
     "shopping.md", "- bread|- milk|- tea", {
        {cut_line, "a", "milk"}, UPDATES("a"),
        {append, "a", "- milk"},
        {edit, "b", "milk/eggs"},
        ENDS_AS("- bread|- eggs|- tea|- milk"),
    }},
    {"a line that both have added again is there once",
     "shopping.md", "- bread|- milk", {
        {cut_line, "ab", "milk"}, UPDATES("ab"),
        {append, "ab", "- milk"},
        ENDS_AS("- bread|- milk"),
    }},
    {"a value that is set back yields to the other's value",
     "lamp.md", "# Lamp|state: on", {
        {restamp, "a", "state: off"}, UPDATES("a"),
        {restamp, "a", "state: on"},
        {restamp, "b", "state: broken"},
        ENDS_AS("# Lamp|state: broken"),
    }},
    {"a cursor that both advance is a conflict",
     "state.json", "{'handled_until': 1600000000, 'last_run': 1600000000}", {
        {save, "a", "{'handled_until': 1600000009, 'last_run': 1600000009}"},
        {save, "b", "{'handled_until': 1600000005, 'last_run': 1600000005}"}, SYNCS("aba"),
        {versions_are, "ab", "1600000005 / 1600000009"},
        {text_has, "ab", "'last_run': 1600000009}"},
    }},
    {"an entity that both create has the observations of both",
     "memory.jsonl", ANN, {
        {append, "a", BOB("'dentist'")}, UPDATES("a"),
        {append, "b", BOB("'chess'")},
        ENDS_AS(ANN "|" BOB("'dentist','chess'")),
    }},
    {"an answer about an entity's type keeps its later observations",
     "memory.jsonl", ANN, {
        {append, "a", BOB("'a'")}, UPDATES("a"),
        {append, "b", ENTITY("Bob", "cat", "'b'")}, SYNCS("bab"),
        {edit, "a", "\"b\"/\"b\",\"c\""}, UPDATES("a"),
        {take, "a", "person"},
        ENDS_AS(ANN "|" BOB("'a','b','c'")),
    }},
    {"a realigned table keeps the other's row",
     "hosts.md", "! Host !|! ---- !|! nas  !", {
        {save, "a", "! Host    !|! ------- !|! nas     !|! printer !"}, UPDATES("a"),
        {append, "b", "! hub  !"},
        ENDS_AS("! Host    !|! ------- !|! nas     !|! printer !|! hub  !"),
    }},
};
/* clang-format on */

int main(void)
{
    return stories_play(stories, sizeof stories / sizeof *stories);
}
