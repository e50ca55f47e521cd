/* git_objects.c - reads objects through processes that stay; see git.h. */
#include "base/git/git_internal.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* `git cat-file` answers each name with "<id> <type> <size>" or "<name> missing", on one line. With
 * --batch, the content and a newline follow. */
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
    if (code != ST_OK && (code != ST_NOT_FOUND || st_process_ended(&(*reader)->process)))
        reader_end(reader);
}

void st_git_release(struct st_git *g)
{
    reader_end(&g->sizes);
    reader_end(&g->contents);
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

static enum st_code reader_ask(struct st_git_reader *r, const char *name, uint64_t *size)
{
    enum st_code code;
    st_buf_reset(&r->question);
    st_buf_reset(&r->answer);
    st_buf_add_text(&r->question, name);
    st_buf_add_char(&r->question, '\n');
    r->process.input = st_buf_str(&r->question);
    do
        code = reader_await(r, r->answer.n + 1);
    while (code == ST_OK && strchr(r->answer.p, '\n') == NULL);
    if (code == ST_OK && sscanf(r->answer.p, "%*s %*s %" SCNu64, size) != 1)
        code = st_fail(r->output.git->fault, ST_NOT_FOUND, "git lacks the object %s", name);
    return code;
}

enum st_code st_git_object_size(struct st_git *g, const char *name, uint64_t *size)
{
    if (g->sizes == NULL && (g->sizes = reader_start(g, "--batch-check")) == NULL)
        return g->fault->code;
    enum st_code code = reader_ask(g->sizes, name, size);
    reader_recover(&g->sizes, code);
    return code;
}

enum st_code st_git_object_read(struct st_git *g, const char *name, size_t max, struct st_str *out)
{
    *out = ST_STR("");
    if (g->contents == NULL && (g->contents = reader_start(g, "--batch")) == NULL)
        return g->fault->code;
    struct st_buf *answer = &g->contents->answer;
    uint64_t size = 0;
    enum st_code code = reader_ask(g->contents, name, &size);
    if (code == ST_OK && size > max)
        code = st_fail(g->fault, ST_LIMIT,
                       "a file stored in Git has %" PRIu64 " bytes; the limit is %zu", size, max);
    size_t head = code == ST_OK ? strcspn(answer->p, "\n") + 1 : 0;
    if (code == ST_OK)
        code = reader_await(g->contents, head + size + 1);
    reader_recover(&g->contents, code);
    if (code != ST_OK)
        return code;
    answer->p[head + size] = '\0';
    *out = (struct st_str){answer->p + head, size};
    return ST_OK;
}
