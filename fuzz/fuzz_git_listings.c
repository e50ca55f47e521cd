/* fuzz_git_listings.c - any bytes as a listing of Git. Each item must consume bytes, and lie within the listing. */
#include "api/files/git/git_listings.h"
#include "base/git/git_address.h"
#include "base/git/git_ssh_settings.h"

#include <stdlib.h>

static void check_item(struct st_str before, struct st_str rest, struct st_str field)
{
    bool is_within =
        field.n == 0 || (field.p >= before.p && field.p + field.n <= before.p + before.n);
    if (rest.n >= before.n || !is_within)
        abort();
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n);

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n)
{
    char *text = calloc(n + 1, 1);
    if (text == NULL)
        return 0;
    if (n > 0)
        memcpy(text, bytes, n);
    const struct st_str all = {text, n};

    struct st_head_move move;
    for (struct st_str before = all, rest = all; st_head_move_take(&rest, &move); before = rest)
        check_item(before, rest, move.commit);

    struct st_commit_change change = {0};
    for (struct st_str before = all, rest = all; st_commit_change_take(&rest, &change);
         before = rest)
        check_item(before, rest, change.path);

    struct st_index_file file;
    for (struct st_str before = all, rest = all; st_index_file_take(&rest, &file); before = rest)
        check_item(before, rest, file.path);

    /* Git's and OpenSSH's settings have no items, so only the sanitizers judge these. */
    struct st_git_ssh_host host;
    (void)st_git_address_ssh_host(text, &host);
    (void)st_ssh_program_of(all, ST_STR(""));
    (void)st_ssh_config_forbids_multiplexing(all);

    free(text);
    return 0;
}
