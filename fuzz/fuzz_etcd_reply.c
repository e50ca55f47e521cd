/* fuzz_etcd_reply.c - any bytes as etcd's response, as its JSON, and as a batch. What the engine reads
 * from a batch must come back from its own encoding. */
#include "base/util/text_scan.h"
#include "engine/strong/ledger/etcd_http.h"
#include "engine/strong/ledger/etcd_values.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n);

static void read_batch(struct st_str lines)
{
    for (struct st_entry_line line, again; lines.n > 0 && st_entry_line_take(&lines, &line);) {
        ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
        st_entry_line_add(&text, line.ticket, &line.entry);
        ST_ASSERT(st_entry_line_take(&(struct st_str){text.p, text.n}, &again));
        ST_ASSERT(again.ticket == line.ticket && again.entry.count == line.entry.count);
        for (size_t i = 0; i < line.entry.count; i++)
            ST_ASSERT(st_str_equal(again.commands[i], line.commands[i]));
    }
}

static void read_json(struct st_str json, struct st_etcd_reply *reply)
{
    uint64_t segment, name;
    ST_ASSERT(st_http_decode(json, reply) || reply->count == 0);
    for (size_t i = 0; i < reply->count; i++) {
        ST_ASSERT(i == 0 || reply->pairs[i - 1].revision <= reply->pairs[i].revision);
        (void)st_etcd_key_numbers(reply->pairs[i].key, &segment, &name);
        read_batch(reply->pairs[i].value);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n)
{
    ST_AUTO(st_buf_release) struct st_buf body = st_buf_new();
    struct st_etcd_reply reply = {.list = st_buf_new(), .bytes = st_buf_new()};
    struct st_str input = {(const char *)bytes, n};
    uint64_t status;
    if (st_http_response(input, &status, &body) == ST_HTTP_WHOLE) {
        read_json(st_buf_str(&body), &reply);
        /* However the response arrives, no part of it looks broken, or whole with another body. */
        size_t size = body.n;
        for (size_t part = 0; part < n; part += 1 + n / 64) {
            enum st_http_progress p =
                st_http_response((struct st_str){input.p, part}, &status, &body);
            ST_ASSERT(p == ST_HTTP_PART || (p == ST_HTTP_WHOLE && body.n == size));
        }
    }
    read_json(input, &reply);
    st_buf_reset(&body);
    st_http_add(&body, "{'revision':'1','kvs':[{'key':%k,'mod_revision':'1','value':%v}]}", "k",
                input);
    read_json(st_buf_str(&body), &reply);
    ST_ASSERT(reply.count == 1 && st_str_equal(reply.pairs[0].value, input));
    st_buf_release(&reply.list);
    st_buf_release(&reply.bytes);
    return 0;
}
