/*
 * fuzz_guard_entries.c - any bytes as a guarded TOML, INI, Make or JSON file. A comment before the text is no
 * change. No text hides an entry that is added before or behind it.
 */
#include "base/util/text_scan.h"
#include "runner/merge_queue/guard_entries.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n);

static const struct format {
    const char *pattern, *path, *entry;
} formats[] = {
    {"*::tool.pytest*", "pyproject.toml", "\n\n[tool.pytest]\nskip = 1\n"},
    {"*::pytest", "tox.ini", "\n\n[pytest]\nskip = 1\n"},
    {"*::test", "Makefile", "\n\ntest:\n\ttrue\n"},
};

static bool differs(const struct format *f, const char *head, struct st_str text, const char *tail)
{
    ST_AUTO(st_buf_release) struct st_buf after = st_buf_new();
    st_buf_add_text(&after, head);
    st_buf_add_str(&after, text);
    st_buf_add_text(&after, tail);
    return guard_entries_differ(st_str_of(f->pattern), f->path, text, st_buf_str(&after));
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n)
{
    struct st_str text = {(const char *)bytes, n};
    bool has_byte_order_mark = st_text_starts(text, "\xef\xbb\xbf");
    (void)guard_entries_differ(ST_STR("*::test"), "package.json", text, text);

    for (const struct format *f = formats; f < formats + sizeof formats / sizeof *formats; f++) {
        bool is_uncertain = differs(f, "", text, "");
        if (is_uncertain || has_byte_order_mark)
            continue;

        ST_ASSERT(!differs(f, "# why\n", text, ""));
        ST_ASSERT(differs(f, f->entry, text, ""));
        ST_ASSERT(differs(f, "", text, f->entry));
    }
    return 0;
}
