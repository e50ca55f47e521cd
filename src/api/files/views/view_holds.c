/* view_holds.c - see view_holds.h. */
#include "api/files/views/view_holds.h"

#include "api/files/tracked/tracked_content.h"
#include "api/files/views/adopted_queue.h"
#include "api/internal/front_sharing.h"
#include "base/util/hash_map.h"

#define SUM_SIZE 16

static void add_sums(struct st_str text, struct st_buf *sums)
{
    for (struct st_found_secret secret; st_secret_next(&text, &secret);)
        st_buf_add_hex64(sums, st_checksum(secret.text.p, secret.text.n));
}

void st_view_note_secrets(strata *s, struct st_file_entry *e, struct st_str read,
                          struct st_str written)
{
    ST_AUTO(st_buf_release) struct st_buf sums = st_buf_new();
    add_sums(read, &sums);
    add_sums(written, &sums);
    if (strcmp(st_buf_text(&sums), e->arrivals) == 0)
        return;

    const char *copy = st_arena_text(&s->files->registry.arena, st_str_of(st_buf_text(&sums)));
    e->arrivals = copy != NULL ? copy : "";
    st_files_changed(s, e);
}

static bool find_new_secret(const struct st_file_entry *e, struct st_str text,
                            struct st_found_secret *secret)
{
    ST_AUTO(st_buf_release) struct st_buf sums = st_buf_new(), outside = st_buf_new();
    st_buf_add_text(&sums, e->arrivals);
    if (st_view_find(e->name) != &st_view_adopted_queue) {
        st_blocks_outside(text, &outside); /* that part is never recorded */
        add_sums(st_buf_str(&outside), &sums);
    }

    struct st_map known = {0};
    for (struct st_str rest = st_buf_str(&sums); rest.n >= SUM_SIZE;)
        *st_map_at(&known, 0, st_take_front(&rest, SUM_SIZE)) = 1;

    ST_AUTO(st_buf_release) struct st_buf sum = st_buf_new();
    bool is_new = false;
    while (!is_new && st_secret_next(&text, secret)) {
        st_buf_reset(&sum);
        st_buf_add_hex64(&sum, st_checksum(secret->text.p, secret->text.n));
        is_new = st_map_get(&known, 0, st_buf_str(&sum)) == 0;
    }
    (void)st_map_release(&known); /* without memory, more secrets count as new */
    return is_new;
}

int st_view_screen(strata *s, struct st_file_entry *e, struct st_str text)
{
    struct st_found_secret secret;
    bool is_held = find_new_secret(e, text, &secret) && st_path_is_in_whole_directory(s, e->path);
    int code = is_held ? st_refuse_secret(s, text, &secret) : STRATA_OK;

    enum st_file_refusal refusal = is_held ? ST_REFUSAL_SECRET : ST_REFUSAL_NONE;
    s->files->left_out_may_differ |= refusal != e->refusal;
    e->refusal = refusal;
    if (is_held)
        st_entry_set_problem(s, e, ST_PROBLEM_SECRET, s->error.message);
    else if (e->problem == ST_PROBLEM_SECRET)
        st_entry_set_problem(s, e, ST_PROBLEM_NONE, "");
    return code;
}

void st_view_note_outcome(strata *s, struct st_file_entry *e, int code)
{
    bool has_own_item = e->problem == ST_PROBLEM_SECRET;
    if (has_own_item || st_files_is_temporary(code))
        return;

    bool is_frozen = code != STRATA_OK && st_path_is_in_whole_directory(s, e->path);
    s->files->left_out_may_differ |= is_frozen != (e->problem == ST_PROBLEM_UNSHARED);
    if (is_frozen)
        st_entry_set_problem(s, e, ST_PROBLEM_UNSHARED, s->error.message);
    else
        st_entry_set_problem(s, e, ST_PROBLEM_NONE, "");
}
