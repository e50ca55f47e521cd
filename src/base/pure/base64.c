/* base64.c - see base64.h. */
#include "base/pure/base64.h"

static const char digits[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

void st_buf_add_base64(struct st_buf *out, struct st_str bytes)
{
    for (size_t i = 0; i < bytes.n; i += 3) {
        char quad[4] = {'=', '=', '=', '='};
        uint32_t bits = (uint32_t)(uint8_t)bytes.p[i] << 16;
        size_t left = bytes.n - i;
        if (left > 1)
            bits |= (uint32_t)(uint8_t)bytes.p[i + 1] << 8;
        if (left > 2)
            bits |= (uint8_t)bytes.p[i + 2];
        for (size_t d = 0; d <= left && d < 4; d++)
            quad[d] = digits[bits >> (18 - 6 * d) & 63];
        st_buf_add(out, quad, sizeof quad);
    }
}

bool st_take_base64(struct st_str *s, struct st_buf *out)
{
    unsigned bits = 0, count = 0; /* the bits that do not fill a byte yet */
    uint8_t values[256] = {0};    /* of each digit, plus 1 */
    for (size_t i = 0; i < sizeof digits - 1; i++)
        values[(uint8_t)digits[i]] = (uint8_t)(i + 1);
    for (; s->n > 0 && values[(uint8_t)*s->p] != 0; s->p++, s->n--) {
        bits = bits << 6 | (values[(uint8_t)*s->p] - 1U);
        count += 6;
        if (count >= 8) {
            count -= 8;
            st_buf_add_char(out, (char)(uint8_t)(bits >> count));
            bits &= (1U << count) - 1;
        }
    }
    return bits == 0 && count < 6 && (count == 0 || st_take_text(s, count == 2 ? "=" : "=="));
}
