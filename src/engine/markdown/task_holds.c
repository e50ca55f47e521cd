/*
 * task_holds.c - what a text says about waiting. See task_finder.h.
 *
 * "Blocked by T3" names a task, so it is a dependency. "Awaiting approval" names none, so it is a
 * doubt: the task is held, and a person decides. But titles also describe programs that wait, so
 * the more ordinary a word is, the more it must stand apart from the sentence to count.
 */
#include "engine/causal/task.h"
#include "engine/markdown/task_finder.h"

#include <ctype.h>

/* A doubt is quoted in a note. Bytes. */
#define CLAUSE_SIZE_MAX 60
/* "Waiting for the owner's final approval" has its noun within this many words. */
#define CONSENT_WORDS_MAX 4

/* What stands before a word. */
enum edge {
    EDGE_NONE,
    EDGE_COMMA,
    EDGE_SENTENCE,
    EDGE_START,
    EDGE_APART,    /* a dash, a bar, emphasis, or the sign of a tag */
    EDGE_ENCLOSED, /* a parenthesis or a bracket */
};

struct hold_scan {
    struct st_md *md;
    struct st_listed *task;
    enum st_text_place place;
    struct st_str rest;
    struct st_str word_before;
    enum edge edge;
};

/* These count anywhere, unless they describe something. */
static const char plain_holds[] =
    "blocked by,blocked on,blocked until,depends on,dependent on,on hold,do not start,don't start,"
    "don’t start,do not begin,must not start,cannot start until,can't start until,do not pick,"
    "do not work on,hold off,hold until,not yet approved,deferred until,postponed until";
static const char describing[] = "that,which,who,when,while,if,it,they,is,are,as,to,the,a,an,of,"
                                 "not,longer,was,were,put,tasks,items,jobs,users,requests,orders";
/* These count if they are all that a remark says. */
static const char states[] =
    "blocked,hold,held,paused,deferred,postponed,parked,waiting,stalled,suspended,not ready,"
    "not yet,not now,not approved,unapproved,later,someday,icebox,skip,skipped,clarify,"
    "human only,gated";
static const char heading_states[] =
    "future,future work,ideas,maybe,proposed,proposals,drafts,out of scope,parking lot,template,"
    "example,examples,review/qa,blocked tasks,blockers,waiting tasks,inbox for approval";
/* These count at the start of a remark. */
static const char openers[] =
    "awaiting,awaits,waiting for,waiting on,waiting until,waits for,wait for,wait until,needs,"
    "requires,not before,not until,only after,only once,once,after,deferred to,postponed to,"
    "ask first,ask before,ready for review";
/* These count before a word of consent. */
static const char waits[] = "awaiting,awaits,waiting for,waiting on,wait for,pending,needs,"
                            "requires,subject to,until,only after,only with";
static const char consents[] = "approval,approves,approved,sign off,signoff,signs off,go ahead,"
                               "green light,decision,clarification";

static const char commit_types[] =
    "feat,fix,chore,docs,style,refactor,perf,test,build,ci,revert,deps";

static bool is_word_character(char c)
{
    return isalnum((unsigned char)c);
}

/* If the text begins with one of the phrases, takes it off. */
static bool take_phrase(struct st_str *text, const char *phrases)
{
    char initial = text->n > 0 ? (char)tolower((unsigned char)text->p[0]) : '\0';
    for (const char *at = phrases; at != NULL; at = strchr(at, ',')) {
        at += *at == ',';
        if (*at != initial)
            continue;

        size_t size = strcspn(at, ",");
        bool ends = size == text->n || (size < text->n && !is_word_character(text->p[size]));
        if (ends && st_word_same((struct st_str){text->p, size}, (struct st_str){at, size})) {
            st_take_front(text, size);
            return true;
        }
    }
    return false;
}

static bool begins_with(struct st_str text, const char *phrases)
{
    return take_phrase(&text, phrases);
}

static bool begins_with_dash(struct st_str text)
{
    return st_text_starts(text, " - ") || st_text_starts(text, " -- ") ||
           st_text_starts(text, "—") || st_text_starts(text, " – ");
}

/* The text up to the next punctuation. */
static struct st_str clause_of(struct st_str text)
{
    struct st_str rest = st_text_cut(text, CLAUSE_SIZE_MAX);
    while (rest.n > 0 && strchr("()[]*|,;:!", rest.p[0]) == NULL && !begins_with_dash(rest))
        st_take_front(&rest, 1);
    return st_text_trim((struct st_str){text.p, (size_t)(rest.p - text.p)}, " _.");
}

/* --- dependencies ----------------------------------------------------------------------------- */

static struct st_str letters_before_number(struct st_str name)
{
    size_t size = 0;
    while (size < name.n && !isdigit((unsigned char)name.p[size]))
        size++;
    return (struct st_str){name.p, size};
}

/* In "JOB-4 Paint after JOB-1", the name is of the same kind as the task's own. */
static bool names_a_sibling(const struct hold_scan *s, struct st_str text)
{
    struct st_str title = st_text_cut(s->task->fields[ST_FIELD_TITLE], CLAUSE_SIZE_MAX);
    struct st_str own = letters_before_number(st_word_label(title));
    return own.n > 0 && st_str_equal(own, letters_before_number(st_word_label(text)));
}

/* Takes a name of the field and its colon: "blocked-by:", "**Depends on:**". */
static bool take_field_name(struct st_str *text)
{
    struct st_str start = st_text_cut(*text, sizeof "prerequisites**:");
    if (st_text_find(start, ":") == NULL)
        return false;

    struct st_str name = st_take_until(&start, ':');
    bool ends_remark = st_text_find(name, ")") != NULL;
    if (ends_remark || st_word_field(name, false) != ST_FIELD_DEPENDS)
        return false;

    st_take_front(text, name.n + 1);
    return true;
}

static struct st_str names_of_remark(struct st_str text)
{
    struct st_str rest = text;
    for (int depth = 0; rest.n > 0; st_take_front(&rest, 1)) {
        char c = rest.p[0];
        if (depth == 0 && (c == ')' || c == ']' || c == '|' || begins_with_dash(rest)))
            break;
        depth += (c == '(' || c == '[') - (c == ')' || c == ']');
    }
    return (struct st_str){text.p, (size_t)(rest.p - text.p)};
}

static bool read_dependency(struct hold_scan *s)
{
    struct st_str rest = s->rest;
    bool field = take_field_name(&rest);
    bool plain = !field && take_phrase(&rest, "depends on,dependent on,blocked by,blocked on");
    bool vague =
        !field && !plain &&
        take_phrase(&rest, "after,requires,needs,depends,waits for,waiting for,waiting on");
    if (!field && !plain && !vague)
        return false;

    bool one_word = field && rest.n > 0 && is_word_character(rest.p[0]) && s->edge != EDGE_ENCLOSED;
    while (st_take_text(&rest, " ") || st_take_text(&rest, "*"))
        ;

    struct st_str start = names_of_remark(st_text_cut(rest, CLAUSE_SIZE_MAX));
    bool counts = st_word_names_tasks(start);
    if (vague)
        counts = counts && (s->edge == EDGE_ENCLOSED || names_a_sibling(s, start));
    else
        counts = counts || one_word || s->edge == EDGE_ENCLOSED || st_word_is_none(start);
    if (!counts)
        return false;

    struct st_str names = one_word ? st_take_until(&rest, ' ') : names_of_remark(rest);
    st_listed_set(s->md, s->task, ST_FIELD_DEPENDS, names);
    s->rest = one_word ? rest : st_text_from(rest, names.n);
    return true;
}

/* --- doubts ----------------------------------------------------------------------------------- */

static bool waits_for_consent(struct st_str clause)
{
    if (!take_phrase(&clause, waits))
        return false;

    clause = st_text_trim(clause, " _-");
    for (int i = 0; i < CONSENT_WORDS_MAX && clause.n > 0; i++) {
        if (begins_with(clause, consents))
            return true;
        st_take_until(&clause, ' ');
    }
    return false;
}

static bool is_capitals(struct st_str text)
{
    for (size_t i = 0; i < text.n; i++)
        if (islower((unsigned char)text.p[i]))
            return false;
    return true;
}

/* "(after 5 minutes)" and "(once a day)" say when a program acts. */
static bool opens_a_condition(struct st_str clause)
{
    struct st_str rest = clause;
    if (begins_with(clause,
                    "once a,once per,once only,after each,after every,needs no,requires no"))
        return false;
    if (!take_phrase(&rest, openers))
        return false;

    bool about_time = begins_with(clause, "after,once");
    rest = st_line_trim(rest);
    bool is_date = st_text_find(rest, "-") != NULL;
    return !about_time || (rest.n > 0 && (is_date || !isdigit((unsigned char)rest.p[0])));
}

/* "Blocked: none" says the opposite, and "(paused, running)" lists the states of a program. */
static bool is_whole_remark(const struct hold_scan *s, struct st_str clause)
{
    struct st_str behind = st_text_cut(st_text_from(s->rest, clause.n), CLAUSE_SIZE_MAX);
    behind = st_text_trim(behind, "*_ ");
    if (st_take_text(&behind, ":")) {
        behind = st_text_trim(behind, "*_. ");
        bool denied = behind.n > 0 && (st_word_is_none(behind) || st_word_in(behind, "no,false"));
        return !denied && s->edge >= EDGE_SENTENCE;
    }
    if (s->place == ST_IN_NOTE)
        return s->edge == EDGE_START && !st_text_starts(behind, ",");
    if (st_text_starts(behind, ","))
        return false;
    if (s->edge == EDGE_START && s->place == ST_IN_TITLE)
        return behind.n > 0;
    return s->edge >= EDGE_SENTENCE || (behind.n == 0 && is_capitals(clause));
}

/* "Depends on: none - it can start now" */
static bool names_none(struct st_str field)
{
    field = st_text_cut(field, CLAUSE_SIZE_MAX);
    st_take_until(&field, ':');
    return st_text_trim(field, "*_ ").n > 0 && st_word_is_none(field);
}

static bool may_hold(const struct hold_scan *s, struct st_str clause)
{
    /* People append "Blocked: no key" to a title with any separator, or with none. */
    bool is_label = st_text_starts(st_text_trim(st_text_from(s->rest, clause.n), "*_ "), ":");
    if (s->place == ST_IN_TITLE && is_label && st_word_in(clause, "blocked"))
        return is_whole_remark(&(struct hold_scan){.rest = s->rest, .edge = EDGE_APART}, clause);

    bool describes =
        s->edge == EDGE_NONE && (s->place == ST_IN_NOTE || st_word_in(s->word_before, describing));
    if (describes)
        return false;

    /* The notes keep a field that says more than its names: "Depends on: T1 (only its tests)". */
    bool is_field = s->place == ST_IN_NOTE &&
                    begins_with(clause, "depends on,blocked by,blocked on,waiting for,waiting on");
    if (is_field && (s->task->fields[ST_FIELD_DEPENDS].n > 0 || names_none(s->rest)))
        return false;
    if (begins_with(clause, plain_holds) || waits_for_consent(clause))
        return true;

    bool begins_heading = s->place == ST_IN_HEADING && s->edge == EDGE_START;
    bool names_state =
        st_word_in(clause, states) || (begins_heading && st_word_in(clause, heading_states));
    if (names_state && is_whole_remark(s, clause))
        return true;
    if (s->place == ST_IN_NOTE)
        return s->edge == EDGE_START && begins_with(clause, "awaiting,waiting for,waiting on");

    bool apart = s->edge >= EDGE_APART || begins_heading;
    if (apart && opens_a_condition(clause))
        return true;
    if (s->edge >= EDGE_COMMA && s->edge != EDGE_START &&
        begins_with(clause, "awaiting,waiting for,waiting on,not before,not until"))
        return true;
    if (s->place == ST_IN_HEADING)
        return s->edge == EDGE_ENCLOSED && begins_with(clause, "when,if,until,only if,only when");

    /* The box is open, but a tag at its side says something else: "— **DONE**", "[DRAFT]". */
    const char *state = apart && is_capitals(clause) ? st_word_known_state(clause) : NULL;
    bool other_state = st_task_state_of(st_str_of(state)) != ST_TASK_OPEN;
    bool is_draft = apart && st_str_equal(clause, ST_STR("DRAFT"));
    return (other_state || is_draft) && is_whole_remark(s, clause);
}

/* --- the scan --------------------------------------------------------------------------------- */

/* Takes code, a quotation or the address of a link off the text. */
static bool skip_quoted(struct hold_scan *s)
{
    char end = '\0';
    if (st_text_starts(s->rest, "]("))
        end = ')';
    else if (s->rest.p[0] == '`' || s->rest.p[0] == '"')
        end = s->rest.p[0];

    /* A status may be written as code, as in "— `BLOCKED`". */
    bool is_tag = end == '`' && s->edge == EDGE_APART && s->rest.n > 2 &&
                  isupper((unsigned char)s->rest.p[1]) && isupper((unsigned char)s->rest.p[2]);
    struct st_str inside = st_text_cut(st_text_from(s->rest, 1), 4 * CLAUSE_SIZE_MAX);
    if (end == '\0' || is_tag || memchr(inside.p, end, inside.n) == NULL)
        return false;

    st_take_front(&s->rest, 1);
    st_take_until(&s->rest, end);
    s->edge = EDGE_NONE;
    return true;
}

static enum edge edge_at(struct st_str text, enum edge before)
{
    char c = text.p[0];
    bool ends_word = text.n == 1 || text.p[1] == ' ' || text.p[1] == '*';
    bool begins_tag = (c == '#' || c == '@' || c == '*') && !ends_word;
    if (c == '(' || c == '[')
        return EDGE_ENCLOSED;
    if (c == '|' || begins_with_dash(text))
        return EDGE_APART;
    if (begins_tag && before < EDGE_START)
        return EDGE_APART;
    if (ends_word && (c == '.' || c == ';' || c == ':' || c == '!'))
        return EDGE_SENTENCE;
    return c == ',' ? EDGE_COMMA : before;
}

static void doubt(struct hold_scan *s, struct st_str words)
{
    if (s->task->doubt.n == 0)
        s->task->doubt = words;
}

/* What follows the type in "fix: waiting for a lock never ends" is a title of its own.
 * But a single word, as in "docs: blocked", is more likely a state. */
static bool skip_commit_type(struct hold_scan *s)
{
    struct st_str rest = s->rest;
    bool begins_title = s->place == ST_IN_TITLE && s->edge == EDGE_START;
    if (!begins_title || !take_phrase(&rest, commit_types))
        return false;

    st_take_text(&rest, "!");
    if (!st_take_text(&rest, ": ") || st_text_find(rest, " ") == NULL)
        return false;

    s->rest = rest;
    return true;
}

static void read_word(struct hold_scan *s)
{
    if (skip_commit_type(s))
        return;

    if (s->place != ST_IN_NOTE && read_dependency(s)) {
        s->edge = EDGE_NONE;
        return;
    }

    struct st_str clause = st_text_trim(clause_of(s->rest), "`");
    if (may_hold(s, clause))
        doubt(s, clause);

    size_t size = 0;
    while (size < s->rest.n &&
           (is_word_character(s->rest.p[size]) || strchr("-_/'", s->rest.p[size]) != NULL))
        size++;
    s->word_before = st_take_front(&s->rest, size);

    bool may_be_commit_type = isalpha((unsigned char)s->word_before.p[size - 1]);
    bool has_scope = may_be_commit_type && st_word_take_commit_scope(&s->rest);
    s->edge = has_scope ? EDGE_START : EDGE_NONE;
}

static struct st_str with_plain_spaces(struct st_md *md, struct st_str text)
{
    static const char no_break_space[] = "\xc2\xa0";
    if (st_text_find(text, no_break_space) == NULL)
        return text;

    struct st_buf out = st_buf_new();
    while (text.n > 0) {
        if (st_take_text(&text, no_break_space))
            st_buf_add_char(&out, ' ');
        else
            st_buf_add_str(&out, st_take_front(&text, 1));
    }
    return st_md_keep(md, &out);
}

void st_listed_read_holds(struct st_md *md, struct st_listed *task, struct st_str text,
                          enum st_text_place place)
{
    struct hold_scan s = {.md = md, .task = task, .place = place, .edge = EDGE_START};
    s.rest = with_plain_spaces(md, text);
    while (s.rest.n > 0) {
        if (is_word_character(s.rest.p[0])) {
            read_word(&s);
        } else if (!st_task_line_skip_mark(&s.rest) && !skip_quoted(&s)) {
            bool stop_sign = st_text_starts(s.rest, "⛔") || st_text_starts(s.rest, "⏸");
            if (stop_sign && place != ST_IN_NOTE)
                doubt(&s, st_text_cut(s.rest, strlen("⛔")));

            s.edge = edge_at(s.rest, s.edge);
            st_take_front(&s.rest, 1);
        }
    }
}
