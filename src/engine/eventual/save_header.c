/* save_header.c - see save_header.h. */
#include "engine/eventual/save_header.h"

#include "engine/core/record_internal.h"
#include "engine/core/snapshot.h"
#include "engine/eventual/checkpoint.h"

/* In the order of their bits. */
static const char *const flag_words[] = {"continues", "anew",     "restored",   "whole",
                                         "unmerged",  "full",     "unfinished", "verify",
                                         "typed",     "appended", "adopted",    "undo"};
#define FLAG_COUNT (sizeof flag_words / sizeof *flag_words)
#define UNDOES     "undoes:"
#define REVERTS    "reverts:"
#define SAVED      "saved:"
#define AS         "as:"
#define COMMIT     "commit:"
#define CHOOSES    "chooses:"
#define BY         "by:"

struct st_op st_save_header_op(const struct st_save_header *header, struct st_buf *text)
{
    const uint64_t numbers[] = {header->rules, header->edits_before, header->merge_edit_count};
    st_buf_reset(text);
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++) {
        st_buf_add_u64(text, numbers[i]);
        st_buf_add_char(text, ' ');
    }

    if (header->checksum != 0)
        st_buf_add_hex64(text, header->checksum);
    else
        st_buf_add_char(text, '-');

    for (size_t i = 0; i < FLAG_COUNT; i++) {
        if ((header->flags & (1U << i)) == 0)
            continue;
        st_buf_add_char(text, ' ');
        st_buf_add_text(text, flag_words[i]);
    }
    if (header->undone_ms != 0) {
        st_buf_add_text(text, " " UNDOES);
        st_buf_add_u64(text, header->undone_ms);
    }
    if (header->reverted.n > 0) {
        st_buf_add_text(text, " " REVERTS);
        st_buf_add_str(text, header->reverted);
    }
    if (header->saved_ms != 0) {
        st_buf_add_text(text, " " SAVED);
        st_buf_add_u64(text, header->saved_ms);
    }
    if (header->chosen_conflict != 0) {
        st_buf_add_text(text, " " CHOOSES);
        st_buf_add_u64(text, header->chosen_conflict);
    }
    if (header->merged_ms != 0) {
        st_buf_add_text(text, " " AS);
        st_buf_add_u64(text, header->merged_ms);
        st_buf_add_char(text, ':');
        st_buf_add_hex64(text, header->merged_replica);
    }
    if (header->imported != 0) {
        st_buf_add_text(text, " " COMMIT);
        st_buf_add_hex64(text, header->imported);
        st_buf_add_char(text, ':');
        st_buf_add_hex64(text, header->import_key);
    }
    if (header->presumed_writer[0] != '\0') {
        st_buf_add_text(text, " " BY);
        st_buf_add_text(text, header->presumed_writer);
    }
    return (struct st_op){.kind = ST_OP_SAVE,
                          .value = st_buf_str(text),
                          .has_at = true,
                          .at = header->parents,
                          .at_count = header->parent_count};
}

static bool take_count(struct st_str *text, uint64_t *out)
{
    return st_take_decimal(text, ST_U53_MAX, out) && st_take_text(text, " ");
}

static bool parse(const struct st_op *op, struct st_save_header *out)
{
    struct st_save_header header = {.parents = op->at, .parent_count = op->at_count};
    struct st_str text = op->value;
    if (!take_count(&text, &header.rules) || !take_count(&text, &header.edits_before) ||
        !take_count(&text, &header.merge_edit_count))
        return false;

    struct st_str digits = st_take_until(&text, ' ');
    if (digits.n != 16 || !st_parse_hex64(digits.p, &header.checksum))
        header.checksum = 0;

    while (text.n > 0) {
        struct st_str word = st_take_until(&text, ' ');
        for (size_t i = 0; i < FLAG_COUNT; i++)
            if (st_str_equal(word, st_str_of(flag_words[i])))
                header.flags |= 1U << i;
        if (st_take_text(&word, UNDOES))
            (void)st_take_decimal(&word, ST_U53_MAX, &header.undone_ms);
        if (st_take_text(&word, REVERTS))
            header.reverted = st_take_front(&word, word.n);
        if (st_take_text(&word, SAVED))
            (void)st_take_decimal(&word, ST_U53_MAX, &header.saved_ms);
        if (st_take_text(&word, CHOOSES))
            (void)st_take_decimal(&word, UINT32_MAX, &header.chosen_conflict);
        bool has_time =
            st_take_text(&word, AS) && st_take_decimal(&word, ST_U53_MAX, &header.merged_ms);
        if (has_time && st_take_text(&word, ":") && word.n == 16)
            (void)st_parse_hex64(word.p, &header.merged_replica);
        if (st_take_text(&word, COMMIT) && word.n == 2 * 16 + 1 &&
            st_parse_hex64(word.p + 16 + 1, &header.import_key))
            (void)st_parse_hex64(word.p, &header.imported);
        if (st_take_text(&word, BY) && st_agent_check(word) == ST_OK) {
            memcpy(header.presumed_writer, word.p, word.n);
            header.presumed_writer[word.n] = '\0';
        }
    }
    *out = header;
    return true;
}

bool st_save_header_read(const struct st_record *r, struct st_save_header *out)
{
    *out = (struct st_save_header){0};

    /* The header follows the last edit, so the search ends there. */
    for (size_t i = r->op_count; i-- > 0 && r->ops[i].kind != ST_OP_EDIT;)
        if (r->ops[i].kind == ST_OP_SAVE)
            return parse(&r->ops[i], out);
    return false;
}

struct st_str st_save_checksum_digits(const struct st_op *op)
{
    struct st_save_header header;
    if (op->kind != ST_OP_SAVE || !parse(op, &header) || header.checksum == 0)
        return ST_STR("");

    struct st_str text = op->value;
    for (int counts = 0; counts < 3; counts++)
        (void)st_take_until(&text, ' ');
    return st_take_until(&text, ' ');
}

bool st_op_is_save_detail(const struct st_record *r, size_t index)
{
    struct st_save_header header;
    if (r->ops[index].kind != ST_OP_EDIT)
        return r->ops[index].kind == ST_OP_SAVE || st_op_is_gone(&r->ops[index]);
    if (st_edit_is_checkpoint(&r->ops[index]))
        return false;
    return st_save_header_read(r, &header) && index < header.merge_edit_count;
}
