/* git_remote.c - see git_remote.h. */
#include "base/git/git_remote.h"

#include "base/git/git_address.h"
#include "base/git/git_internal.h"
#include "base/os/file_flush.h"
#include "base/util/text_scan.h"

#include <inttypes.h>
#include <stdio.h>

/* See git-remote(1). */
#define NO_SUCH_REMOTE 2

static void copy_text(char *out, size_t size, struct st_str text)
{
    (void)snprintf(out, size, "%.*s", (int)text.n, text.p);
}

/* `ident` is NAME <ADDRESS> TIME ZONE. */
static void take_person(struct st_str ident, char out[ST_GIT_PERSON_SIZE])
{
    const char *address = memchr(ident.p, '<', ident.n);
    if (address == NULL)
        return;

    struct st_str person = st_text_from(ident, (size_t)(address - ident.p));
    if (person.n < ST_GIT_PERSON_SIZE)
        copy_text(out, ST_GIT_PERSON_SIZE, person);
}

static bool take_remote_key(struct st_str *line, const char *name)
{
    return st_take_text(line, "remote.") && st_take_text(line, name) && st_take_text(line, ".");
}

/* `git var -l` prints a line KEY=VALUE for each setting, and then one for each of Git's variables. */
static void take_listing(struct st_str listing, const char *name, struct st_git_remote *out)
{
    out->is_listed = true;
    size_t url_count = 0;
    bool has_push_url = false, is_name_rewritten = false;
    bool has_rewriting = false, has_push_rewriting = false;
    while (listing.n > 0) {
        struct st_str line = st_take_until(&listing, '\n');
        if (st_take_text(&line, "url.")) {
            has_rewriting = true;
            has_push_rewriting |= st_text_find(line, ".pushinsteadof=") != NULL;
            is_name_rewritten |= st_text_has_prefix(st_str_of(name), st_take_last(&line, '='));
        } else if (st_take_text(&line, "GIT_AUTHOR_IDENT=")) {
            take_person(line, out->author);
        } else if (st_take_text(&line, "GIT_COMMITTER_IDENT=")) {
            take_person(line, out->committer);
        } else if (st_take_text(&line, "user.name=")) {
            copy_text(out->user_name, sizeof out->user_name, line);
        } else if (take_remote_key(&line, name)) {
            struct st_str key = st_take_until(&line, '=');
            out->has_helper |= st_str_equal(key, ST_STR("vcs"));
            out->has_receive_pack |= st_str_equal(key, ST_STR("receivepack"));
            has_push_url |= st_str_equal(key, ST_STR("pushurl"));
            if (st_str_equal(key, ST_STR("url")) && url_count++ == 0)
                copy_text(out->url, sizeof out->url, line);
        }
    }

    if (has_push_url)
        out->url[0] = '\0';
    out->has_one_url = url_count == 1 && out->url[0] != '\0' && !has_push_rewriting;
    out->is_plain = out->has_one_url && !has_rewriting;

    const char *address = url_count > 0 ? out->url : name;
    out->is_local = st_git_address_is_path(address) && !is_name_rewritten;
}

enum st_code st_git_remote_recheck(struct st_git *g, const char *name, struct st_git_remote *remote)
{
    if (remote->is_plain)
        return ST_OK;

    char *url = remote->push_url;
    enum st_code code = st_git_line(
        g, ST_GIT_ARGS("remote", "get-url", "--push", "--all", "--", name), url, ST_PATH_SIZE);
    if (code != ST_OK)
        return g->status == NO_SUCH_REMOTE ? ST_NOT_FOUND : code;

    remote->has_more_push_urls = strchr(url, '\n') != NULL;
    remote->is_local = true;
    for (char *rest = url; rest != NULL;)
        remote->is_local &= st_git_address_is_path(strsep(&rest, "\n"));
    return ST_OK;
}

enum st_code st_git_remote_read(struct st_git *g, const char *name, uint64_t replica,
                                struct st_git_remote *out)
{
    *out = (struct st_git_remote){0};
    (void)snprintf(out->author, sizeof out->author, "<%016" PRIx64 "@strata> %" PRIu64 " +0000",
                   replica, st_clock_ms(ST_CLOCK_WALL) / 1000);
    memcpy(out->committer, out->author, sizeof out->committer);

    /* After a failure the remote is not plain, so the next command says what is wrong. */
    ST_AUTO(st_buf_release) struct st_buf listing = st_buf_new();
    struct st_git_email email = st_git_fallback_email(replica);
    struct st_git_call call = {.args = ST_GIT_ARGS("var", "-l"),
                               .environment = ST_GIT_ARGS(email.variable, "GIT_AUTHOR_NAME=strata",
                                                          "GIT_COMMITTER_NAME=strata"),
                               .out = &listing};
    if (st_git_must(g, &call) == ST_OK)
        take_listing(st_buf_str(&listing), name, out);

    memcpy(out->push_url, out->url, sizeof out->push_url);
    return st_git_remote_recheck(g, name, out);
}

static bool starts_usual_receiver(const struct st_git *g, const struct st_git_call *push,
                                  char repository[ST_PATH_SIZE])
{
    struct st_git_remote read;
    const struct st_git_remote *remote = push->remote;
    if (remote == NULL) {
        struct st_fault ignored; /* the push says what is wrong */
        struct st_git git = *g;
        git.fault = &ignored;
        if (st_git_remote_read(&git, st_git_call_remote(push), 0, &read) != ST_OK &&
            git.status != NO_SUCH_REMOTE)
            return false;
        remote = &read;
    }
    if (!remote->is_listed || !remote->is_local || remote->has_helper || remote->has_receive_pack)
        return false;

    const char *url = remote->push_url[0] != '\0' ? remote->push_url : st_git_call_remote(push);
    st_git_url_address(g, url, repository);
    return true;
}

/* Git passes no setting on to the receiver, so that needs a command of its own. A host would refuse it. */
const char *const *st_git_flushing_args(const struct st_git *g, const struct st_git_call *call,
                                        struct st_arena *memory, char repository[ST_PATH_SIZE])
{
    repository[0] = '\0';
    bool is_push = call->network && st_git_call_is(call, "push");
    if (!is_push || !starts_usual_receiver(g, call, repository))
        return call->args;
    return st_git_with_option(call->args, "--receive-pack=git -c " ST_GIT_FLUSHING " receive-pack",
                              memory);
}

/* Git flushes a ref's file, but not the rename that puts it in place. A power cut would then rewind the ledger. */
void st_git_flush_refs(const char *repository)
{
    struct st_pathname inner = st_path_in(repository, ".git");
    const char *git_dir = st_is_directory(inner.text) ? inner.text : repository;
    ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new();
    st_buf_add_item(&paths, st_str_of(st_path_in(git_dir, "refs/strata").text));
    if (st_is_directory(st_path_in(git_dir, "reftable").text))
        st_buf_add_item(&paths, st_str_of(st_path_in(git_dir, "reftable").text));
    (void)st_paths_flush(st_buf_str(&paths));
}

void st_git_add_people(const struct st_git_remote *remote, const char *name, struct st_buf *script)
{
    st_buf_printf(script, "author %s %s\n", name, remote->author);
    st_buf_printf(script, "committer %s %s\n", name, remote->committer);
}
