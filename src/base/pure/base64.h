/* base64.h - RFC 4648, section 4, with padding. */
#ifndef ST_CORE_BASE64_H
#define ST_CORE_BASE64_H

#include "base/pure/buffer.h"

void st_buf_add_base64(struct st_buf *out, struct st_str bytes);
/* Takes the digits and the padding off the front of *s, and appends their bytes. False if the encoder
 * would not end like that; `out` then has the whole bytes. */
bool st_take_base64(struct st_str *s, struct st_buf *out);

#endif
