/*
 * explore_document.c - every small history of a tracked file on two or three copies, against a specification that is
 * a set of records and no more.
 *
 * A line is one letter. In one step a copy edits its file (adds a line at any place, removes one, changes one), or
 * takes in all that another copy has; its file then shows that, or is left as it was, and the next edit is one of the
 * older text. Every sequence of steps up to some numbers is run. What is added is a new letter, or the one that every
 * author would add at this place: so copies come to make the same change.
 *
 * The specification: an edit adds letters, and removes those that its author had. A letter is in the text exactly once
 * until each add of it is removed by an author that had the add. What was ever shown in one order stays so. What two
 * authors removed, neither having the other's edit, is one case while it left different things.
 *
 *   explore_document [SCOPE]
 *
 * Exit status 1 and a trace at the first mismatch.
 */
#include "base/util/alloc.h"
#include "engine/markdown/text_edit.h"
#include "support/memkv.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define COPIES_MAX  3
#define STEPS_MAX   8
#define LETTERS_MAX 16
#define ENTITY      ST_STR("file:M.md")

enum step_kind { ADD, REMOVE, CHANGE, ADD_SAME, CHANGE_SAME, TAKE, TAKE_UNSHOWN };

struct step {
    enum step_kind kind;
    unsigned copy, at; /* which line, or which other copy */
};

struct scope {
    const char *name, *start[COPIES_MAX]; /* what each copy finds when it begins */
    unsigned copies, edits, takes;
    bool same;    /* copies come to make the same change */
    bool unshown; /* edits of older texts */
    int clocks[COPIES_MAX];
};

static const struct scope scopes[] = {
    {"two", {"ab", "ab"}, 2, 3, 2, false, false, {0}},
    {"two-older", {"ab", "ab"}, 2, 3, 2, false, true, {0, -20}},
    {"two-same", {"ab", "ab"}, 2, 3, 2, true, false, {0}},
    {"two-same-older", {"a", "a"}, 2, 3, 2, true, true, {0, -20}},
    {"two-empty", {"", ""}, 2, 4, 2, true, false, {0, -20}},
    {"three", {"a", "a", "a"}, 3, 3, 2, false, false, {0, -20, 20}},
    {"three-same", {"a", "a", "a"}, 3, 3, 1, true, false, {0, -20, 20}},
    {"apart", {"a", "b", "a"}, 3, 1, 3, false, true, {0, -20, -40}},
};

static const struct scope *scope;
static struct step steps[STEPS_MAX];
static size_t step_count;
static unsigned long long runs;

/* --- the specification -------------------------------------------------------------------------- */

/* Sets of records are bits. The first records are the texts at the beginning; copies that begin alike share one. */
struct edit {
    char added, removed; /* letters; 0: none */
    unsigned had;        /* what its author had */
};

static struct edit edits[STEPS_MAX + 1];
static unsigned edit_count;

static bool spec_adds(unsigned r, char letter)
{
    return r < scope->copies ? strchr(scope->start[r], letter) != NULL : edits[r].added == letter;
}

/* Whether what r added is still there when these records are known. */
static bool spec_stays(unsigned known, unsigned r, char letter)
{
    for (unsigned q = scope->copies; q < edit_count; q++)
        if ((known >> q & 1) != 0 && edits[q].removed == letter && (edits[q].had >> r & 1) != 0)
            return false;
    return true;
}

static bool spec_has(unsigned known, char letter)
{
    for (unsigned r = 0; r < edit_count; r++)
        if ((known >> r & 1) != 0 && spec_adds(r, letter) && spec_stays(known, r, letter))
            return true;
    return false;
}

/* Whether both removed a line that some record had added, neither having the other's edit. */
static bool spec_overlap(unsigned a, unsigned b)
{
    if (edits[a].removed == 0 || edits[a].removed != edits[b].removed ||
        (edits[a].had >> b & 1) != 0 || (edits[b].had >> a & 1) != 0)
        return false;
    for (unsigned r = 0; r < edit_count; r++)
        if ((edits[a].had & edits[b].had) >> r & 1 && spec_adds(r, edits[a].removed))
            return true;
    return false;
}

/* Whether there is something to settle: two such edits left different things, and those are still there. */
static bool spec_pending(unsigned known)
{
    for (unsigned a = scope->copies; a < edit_count; a++)
        for (unsigned b = scope->copies; b < a; b++)
            if ((known >> a & known >> b & 1) != 0 && spec_overlap(a, b) &&
                edits[a].added != edits[b].added &&
                (edits[a].added == 0 || spec_stays(known, a, edits[a].added)) &&
                (edits[b].added == 0 || spec_stays(known, b, edits[b].added)))
                return true;
    return false;
}

/* --- the copies --------------------------------------------------------------------------------- */

struct record {
    struct st_record r;
    struct st_file_ops ops;
    struct st_op list[8];
    struct st_vector_entry seen[COPIES_MAX];
    unsigned edit; /* number in the specification */
};

struct copy {
    struct st_memkv m;
    struct st_state s;
    char file[LETTERS_MAX];
    uint64_t shown; /* edits that the file shows */
    unsigned had,
        knows; /* the same for the specification: what the file shows, what the copy has */
};

static struct copy copies[COPIES_MAX];
static struct record records[STEPS_MAX + COPIES_MAX];
static size_t record_count;
static char texts[STEPS_MAX * 2 + COPIES_MAX][LETTERS_MAX]; /* that were shown */
static size_t text_count;
/* The letter that every author puts between two others. */
static char same[128][128];
static char next_letter;

static _Noreturn void fail(const char *what, const char *text)
{
    static const char *const names[] = {"adds a line at",
                                        "removes line",
                                        "changes line",
                                        "adds the same line at",
                                        "changes alike line",
                                        "takes in copy",
                                        "takes in, but does not show, copy"};
    printf("MISMATCH in %s: %s: \"%s\"\n", scope->name, what, text);
    for (size_t i = 0; i < step_count; i++)
        printf("  copy %u %s %u\n", steps[i].copy, names[steps[i].kind], steps[i].at);
    for (unsigned i = scope->copies; i < edit_count; i++)
        printf("  edit %u: adds '%c', removes '%c', had %x\n", i,
               edits[i].added != 0 ? edits[i].added : ' ',
               edits[i].removed != 0 ? edits[i].removed : ' ', edits[i].had);
    for (unsigned i = 0; i < scope->copies; i++)
        printf("  copy %u shows \"%s\"\n", i, copies[i].file);
    exit(1);
}

static void must(bool good, const char *what)
{
    if (!good)
        fail(what, "");
}

static void read_text(const struct copy *c, uint64_t count, char out[LETTERS_MAX])
{
    struct st_buf bytes;
    size_t n = 0;
    st_buf_init(&bytes, st_alloc_libc());
    must(st_document_file(&c->m.kv, ENTITY, count, st_alloc_libc(), &bytes) == ST_OK,
         "the text cannot be read");
    for (; n < bytes.n / 2 && n + 1 < LETTERS_MAX; n++)
        out[n] = bytes.p[2 * n];
    out[n] = '\0';
    st_buf_release(&bytes);
}

/* Each letter that the specification has, once. */
static void check_letters(unsigned known, const char *text)
{
    for (char letter = 'a'; letter < next_letter; letter++) {
        const char *at = strchr(text, letter);
        if ((at != NULL) != spec_has(known, letter))
            fail(at != NULL ? "a line came back" : "a line is gone", text);
        if (at != NULL && strchr(at + 1, letter) != NULL)
            fail("a line is there twice", text);
    }
}

static void check_pending(const struct copy *c)
{
    bool pending = false;
    for (size_t i = 0; i < c->m.count; i++)
        pending = pending || c->m.rows[i].bytes[0] == 'p';
    if (pending != spec_pending(c->knows))
        fail(pending ? "something is pending" : "nothing is pending", "");
}

static void show(struct copy *c)
{
    struct st_read_scratch scratch;
    st_read_scratch_init(&scratch, st_alloc_libc());
    must(st_document_edits(&c->m.kv, ENTITY, &scratch, &c->shown, NULL) == ST_OK, "no edits");
    st_read_scratch_release(&scratch);
    read_text(c, UINT64_MAX, c->file);
    c->had = c->knows;
    check_letters(c->knows, c->file);
    check_pending(c);
    memcpy(texts[text_count++], c->file, LETTERS_MAX);
}

static void give(struct copy *c, const struct record *r)
{
    enum st_code code = st_state_apply(&c->s, &r->r);
    must(code == ST_OK || code == ST_EXISTS, "a record is refused");
    c->knows |= 1U << r->edit;
}

static void take(struct copy *c, const struct copy *from)
{
    for (size_t i = 0; i < record_count; i++)
        if (st_vector_has(&from->s.applied, records[i].r.dot))
            give(c, &records[i]);
}

/* What the file has now becomes a record. */
static void write_record(unsigned copy, bool found, unsigned edit)
{
    struct copy *c = &copies[copy];
    struct record *r = &records[record_count++];
    struct st_writer writer = {10 + copy, 1};
    const struct st_writer_state *w = st_state_writer(&c->s, writer);
    const struct st_vector *applied = &c->s.applied;
    struct st_document base;
    struct st_buf now;
    st_buf_init(&now, st_alloc_libc());
    for (const char *p = c->file; *p != '\0'; p++) {
        st_buf_add_char(&now, *p);
        st_buf_add_char(&now, '\n');
    }
    *r = (struct record){.edit = edit};
    must(st_document_read(&c->m.kv, ENTITY, c->shown, st_alloc_libc(), &base) == ST_OK &&
             st_edit_find(&base, ENTITY, st_buf_str(&now), found, &r->ops) == ST_OK &&
             r->ops.count < 8,
         "an edit is not found");
    st_document_release(&base);
    st_buf_release(&now);
    for (size_t i = 0; i < applied->count; i++)
        r->seen[i] = applied->entries[i];
    r->list[0] = (struct st_op){.kind = ST_OP_SEEN,
                                .vector = {r->seen, applied->count, applied->count, NULL}};
    for (size_t i = 0; i < r->ops.count; i++)
        r->list[i + 1] = r->ops.list[i].op;
    r->r = (struct st_record){
        .dot = {writer, w != NULL ? w->counter + 1 : 1},
        .previous = w != NULL ? w->checksum : 0,
        .time = {(uint64_t)(100 + scope->clocks[copy] + (int)record_count), 0},
        .ops = r->list,
        .op_count = r->ops.count + 1,
        .checksum = record_count,
    };
    give(c, r);
}

/* --- steps -------------------------------------------------------------------------------------- */

static char letter_for(const struct step *s, const char *file)
{
    char *known = &same[s->at > 0 ? (int)file[s->at - 1] : 0][(int)file[s->at]];
    if (s->kind != ADD_SAME && s->kind != CHANGE_SAME)
        return next_letter++;
    if (*known == 0)
        *known = next_letter++;
    return *known;
}

static void edit(const struct step *s)
{
    struct copy *c = &copies[s->copy];
    size_t n = strlen(c->file);
    char *at = c->file + s->at;
    struct edit e = {.had = c->had};
    if (s->kind != REMOVE)
        e.added = letter_for(s, c->file);
    if (s->kind != ADD && s->kind != ADD_SAME)
        e.removed = *at;
    if (s->kind == REMOVE)
        memmove(at, at + 1, n - s->at);
    else if (e.removed == 0)
        memmove(at + 1, at, n - s->at + 1);
    if (e.added != 0)
        *at = e.added;
    edits[edit_count] = e;
    memcpy(texts[text_count++], c->file, LETTERS_MAX);
    write_record(s->copy, false, edit_count++);
    show(c);
}

static void run_step(const struct step *s)
{
    char older[LETTERS_MAX];
    struct copy *c = &copies[s->copy];
    if (s->kind < TAKE) {
        edit(s);
        return;
    }
    take(c, &copies[s->at]);
    read_text(c, c->shown, older);
    if (strcmp(older, c->file) != 0)
        fail("what the file shows is not known any more", older);
    if (s->kind == TAKE)
        show(c);
}

static void begin(void)
{
    record_count = text_count = 0;
    edit_count = scope->copies;
    next_letter = 'a';
    memset(same, 0, sizeof same);
    for (unsigned i = 0; i < scope->copies; i++) {
        struct copy *c = &copies[i];
        const char *start = scope->start[i];
        unsigned first = 0;
        while (strcmp(scope->start[first], start) != 0)
            first++;
        *c = (struct copy){.had = 1U << first, .knows = 1U << first};
        st_memkv_init(&c->m, st_alloc_libc());
        must(st_state_init(&c->s, &c->m.kv, st_alloc_libc()) == ST_OK, "no state");
        memcpy(c->file, start, strlen(start) + 1);
        for (const char *p = start; *p != '\0'; p++)
            next_letter = *p >= next_letter ? (char)(*p + 1) : next_letter;
        write_record(i, true, first);
        show(c);
    }
}

static void end(void)
{
    for (unsigned i = 0; i < scope->copies; i++) {
        st_state_release(&copies[i].s);
        st_memkv_release(&copies[i].m);
    }
    for (size_t i = 0; i < record_count; i++)
        st_file_ops_release(&records[i].ops);
}

/* --- what has to hold --------------------------------------------------------------------------- */

/* A line that two authors add stands where the older one puts it. That may be on the other side of a third author's
 * line, with which it was shown before; two copies that see all cannot come to that. */
static bool may_move(void)
{
    if (scope->copies == 2 && !scope->unshown)
        return false;
    for (unsigned i = scope->copies; i < edit_count; i++)
        for (unsigned j = scope->copies; j < i; j++)
            if (edits[i].added != 0 && edits[i].added == edits[j].added)
                return true;
    return false;
}

static void check_order(const char *text)
{
    for (size_t i = 0; i < text_count; i++)
        for (const char *p = texts[i], *last = text; *p != '\0'; p++) {
            const char *now = strchr(text, *p);
            if (now != NULL && now < last)
                fail("a line left its place", text);
            last = now != NULL ? now : last;
        }
}

static bool is_shared(struct st_str key)
{
    return st_key_visible(key) || key.p[0] == 'p';
}

static void judge(void)
{
    for (unsigned round = 0; round < 2; round++)
        for (unsigned i = 0; i < scope->copies; i++)
            for (unsigned j = 0; j < scope->copies; j++)
                take(&copies[i], &copies[j]);
    for (unsigned i = 0; i < scope->copies; i++)
        show(&copies[i]);
    for (unsigned i = 1; i < scope->copies; i++) {
        if (strcmp(copies[0].file, copies[i].file) != 0)
            fail("copies have different texts", copies[i].file);
        must(st_memkv_equal(&copies[0].m, &copies[i].m, is_shared), "copies have different rows");
    }
    if (!may_move())
        check_order(copies[0].file);
}

/* --- all histories ------------------------------------------------------------------------------ */

/* Runs the steps so far; how long each file is then, and what each copy has. */
static void run(unsigned lengths[COPIES_MAX], unsigned knows[COPIES_MAX])
{
    begin();
    for (size_t i = 0; i < step_count; i++)
        run_step(&steps[i]);
    for (unsigned i = 0; i < scope->copies; i++) {
        lengths[i] = (unsigned)strlen(copies[i].file);
        knows[i] = copies[i].knows;
    }
    judge();
    end();
    runs++;
}

static void explore(unsigned edits_left, unsigned takes_left);

static void try_step(struct step s, unsigned edits_left, unsigned takes_left)
{
    /* Edits of two copies that follow each other are tried in one order: neither knows of the other. */
    if (s.kind < TAKE && step_count > 0 && steps[step_count - 1].kind < TAKE &&
        steps[step_count - 1].copy > s.copy)
        return;
    steps[step_count++] = s;
    explore(edits_left, takes_left);
    step_count--;
}

static void explore(unsigned edits_left, unsigned takes_left)
{
    unsigned lengths[COPIES_MAX] = {0}, knows[COPIES_MAX] = {0};
    run(lengths, knows);
    for (unsigned i = 0; i < scope->copies && edits_left > 0; i++)
        for (enum step_kind kind = ADD; kind <= (scope->same ? CHANGE_SAME : CHANGE); kind++)
            for (unsigned at = 0; at < lengths[i] + (kind == ADD || kind == ADD_SAME); at++)
                try_step((struct step){kind, i, at}, edits_left - 1, takes_left);
    for (unsigned i = 0; i < scope->copies && takes_left > 0 && edits_left > 0; i++)
        for (unsigned j = 0; j < scope->copies; j++)
            for (enum step_kind kind = TAKE; kind <= (scope->unshown ? TAKE_UNSHOWN : TAKE); kind++)
                if ((knows[j] & ~knows[i]) != 0)
                    try_step((struct step){kind, i, j}, edits_left, takes_left - 1);
}

int main(int argc, char **argv)
{
    for (size_t i = 0; i < sizeof scopes / sizeof *scopes; i++) {
        scope = &scopes[i];
        if (argc > 1 && strcmp(argv[1], scope->name) != 0)
            continue;
        runs = 0;
        explore(scope->edits, scope->takes);
        printf("%s: %llu histories\n", scope->name, runs);
    }
    return 0;
}
