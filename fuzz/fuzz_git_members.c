/* fuzz_git_members.c - any bytes as a stored list of repositories, and as a rule's. No name leaves the folder, and a
 * stored list survives being written again. */
#include "base/git/git_members.h"
#include "base/util/alloc.h"
#include "base/util/text_scan.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n);

static void check_names(const struct st_members *members)
{
    ST_EACH_MEMBER (m, members)
        ST_ASSERT(m->name[0] != '.' && strpbrk(m->name, "/\n ") == NULL);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new(), written = st_buf_new();
    struct st_members members, again;
    st_buf_add(&text, bytes, n);
    if (st_members_parse(st_buf_text(&text), &members) == NULL)
        check_names(&members);
    if (!st_members_read(st_str_of(st_buf_text(&text)), &members))
        return 0;

    check_names(&members);
    st_members_write(&members, &written);
    ST_ASSERT(st_members_read(st_buf_str(&written), &again) && again.count == members.count);
    return 0;
}
