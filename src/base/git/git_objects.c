/* git_objects.c - reads objects through processes that stay; see git.h. */
#include "base/git/git_internal.h"

#include "base/util/text_scan.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* One process gives both sizes and contents, but only since Git 2.36. An older Git needs one for each. */
static _Atomic bool is_git_old;

/* `git cat-file` answers each name with "<id> <type> <size>" or "<name> missing", on one line. If the
 * content is asked for, that and a newline follow. */
struct st_git_reader {
    const char *args[3];
    struct st_git_call call;
    struct st_git_running output;
    struct st_process process;
    struct st_buf question, answer, errors;
};

static void reader_end(struct st_git_reader **reader)
{
    struct st_git_reader *r = *reader;
    if (r == NULL)
        return;
    st_process_stop(&r->process, true); /* it holds no lock */
    st_process_finish(&r->process);
    st_buf_release(&r->question);
    st_buf_release(&r->answer);
    st_buf_release(&r->errors);
    free(r);
    *reader = NULL;
}

/* After a failure, the next read starts another process, unless this one only lacked an object. */
static void reader_recover(struct st_git_reader **reader, enum st_code code)
{
    if (code == ST_OK || *reader == NULL)
        return;
    if (code != ST_NOT_FOUND || st_process_ended(&(*reader)->process))
        reader_end(reader);
}

void st_git_release(struct st_git *g)
{
    reader_end(&g->sizes);
    reader_end(&g->objects);
}

static void reader_move(struct st_git_reader **from, struct st_git_reader **to,
                        struct st_git *owner)
{
    *to = *from;
    *from = NULL;
    if (*to != NULL)
        (*to)->output.git = owner;
}

void st_git_pass_on(struct st_git *from, struct st_git *to)
{
    st_git_release(to);
    reader_move(&from->objects, &to->objects, to);
    reader_move(&from->sizes, &to->sizes, to);
}

/* NULL: see g->fault. */
static struct st_git_reader *reader_start(struct st_git *g, const char *option)
{
    struct st_git_reader *r = malloc(sizeof *r);
    if (r == NULL) {
        st_fail(g->fault, ST_NO_MEMORY, "out of memory");
        return NULL;
    }
    *r = (struct st_git_reader){.args = {"cat-file", option},
                                .call = {.args = r->args, .out = &r->answer},
                                .output = {.git = g, .call = &r->call, .err = &r->errors}};
    r->question.alloc = r->answer.alloc = r->errors.alloc = g->alloc;
    if (st_git_start(&r->process, &r->output) != ST_OK) {
        free(r);
        return NULL;
    }
    r->process.keep_input = true;
    return r;
}

/* Waits until the answer has `size` bytes. */
static enum st_code reader_await(struct st_git_reader *r, size_t size)
{
    struct st_fault *fault = r->output.git->fault;
    st_git_serve(&r->process, &r->output, size);
    if (r->question.failed || !st_buf_allocate(&r->answer))
        return st_fail(fault, ST_NO_MEMORY, "out of memory");
    if (r->output.code != ST_OK || r->answer.n >= size)
        return r->output.code;
    st_git_keep_message(&r->output);
    return st_fail(fault, ST_NOT_FOUND, "git cannot read an object: %s", r->call.message);
}

static enum st_code reader_ask(struct st_git_reader *r, const char *command, const char *name,
                               uint64_t *size)
{
    enum st_code code;
    st_buf_reset(&r->question);
    st_buf_reset(&r->answer);
    st_buf_printf(&r->question, "%s%s\n", command, name);
    r->process.input = st_buf_str(&r->question);
    do
        code = reader_await(r, r->answer.n + 1);
    while (code == ST_OK && strchr(r->answer.p, '\n') == NULL);
    if (code == ST_OK && sscanf(r->answer.p, "%*s %*s %" SCNu64, size) != 1)
        code = st_fail(r->output.git->fault, ST_NOT_FOUND, "git lacks the object %s", name);
    return code;
}

struct object_question {
    const char *command;    /* of --batch-command */
    const char *old_option; /* that takes its place */
    struct st_git_reader **reader;
};

static enum st_code ask_as_old_git(struct st_git *g, const struct object_question *q,
                                   const char *name, uint64_t *size)
{
    if (*q->reader == NULL)
        *q->reader = reader_start(g, q->old_option);
    return *q->reader != NULL ? reader_ask(*q->reader, "", name, size) : g->fault->code;
}

/* Sets q->reader to the one that has answered. */
static enum st_code ask(struct st_git *g, struct object_question *q, const char *name,
                        uint64_t *size)
{
    if (is_git_old)
        return ask_as_old_git(g, q, name, size);
    if (g->objects == NULL)
        g->objects = reader_start(g, "--batch-command");
    if (g->objects == NULL)
        return g->fault->code;

    enum st_code code = reader_ask(g->objects, q->command, name, size);
    struct st_process *process = &g->objects->process;
    if (code != ST_OK && st_process_ended(process) && process->status == ST_GIT_UNKNOWN_OPTION) {
        is_git_old = true;
        reader_end(&g->objects);
        return ask_as_old_git(g, q, name, size);
    }

    q->reader = &g->objects;
    return code;
}

enum st_code st_git_object_size(struct st_git *g, const char *name, uint64_t *size)
{
    struct object_question q = {"info ", "--batch-check", &g->sizes};
    enum st_code code = ask(g, &q, name, size);
    reader_recover(q.reader, code);
    return code;
}

enum st_code st_git_object_read(struct st_git *g, const char *name, size_t max, struct st_str *out)
{
    struct object_question q = {"contents ", "--batch", &g->objects};
    uint64_t size = 0;
    *out = ST_STR("");
    enum st_code code = ask(g, &q, name, &size);
    if (g->objects == NULL)
        return code;

    struct st_buf *answer = &g->objects->answer;
    if (code == ST_OK && size > max)
        code = st_fail(g->fault, ST_LIMIT,
                       "a file stored in Git has %" PRIu64 " bytes; the limit is %zu", size, max);
    size_t head = code == ST_OK ? strcspn(answer->p, "\n") + 1 : 0;
    if (code == ST_OK)
        code = reader_await(g->objects, head + size + 1);
    reader_recover(&g->objects, code);
    if (code != ST_OK)
        return code;
    answer->p[head + size] = '\0';
    *out = (struct st_str){answer->p + head, size};
    return ST_OK;
}
