"""How an agent says an action with MCP's tools. This is written from the manual, and on purpose not
generated from the server's own map: a wrong entry there must show as a difference."""

import re


def milliseconds(duration):
    number, unit = re.fullmatch(r"(-?\d+)(ms|s|m|h)", duration).groups()
    return int(number) * {"ms": 1, "s": 1000, "m": 60000, "h": 3600000}[unit]


def row(tool, arguments="", options="", **fixed):
    """`options` has words OPTION, or OPTION:FIELD if MCP has another name for it."""
    pairs = [word.split(":") for word in options.split()]
    return tool, arguments.split(), {pair[0]: pair[-1] for pair in pairs}, fixed


MAP = {
    "prime": row("prime"),
    "add": row("add", "title", "after for channel priority data key parent group review attempts "
                               "timeout:timeout_ms at-once:at_once"),
    # With --json, `next` takes a task even if the agent holds one.
    "next": row("next", "", "channel wait:wait_ms one", how="more"),
    "wait": row("next", "", "channel wait:wait_ms", how="or_message"),
    "claim": row("next", "id", "ahead take-over"),
    "checkpoint": row("update", "id", "data:text", action="checkpoint"),
    "done": row("update", "id", "result:text no-code:no_code", action="done"),
    "fail": row("update", "id", "reason:text retry-in", action="fail"),
    "release": row("update", "id", "ask", action="release"),
    "comment": row("plan", "id text", action="comment"),
    "accept": row("plan", "id text", "by", action="accept"),
    "reject": row("plan", "id text", "by", action="reject"),
    "handoff": row("plan", "id for text", action="handoff"),
    "assign": row("plan", "id for", action="assign"),
    "reopen": row("plan", "id", "for reason:text", action="reopen"),
    "cancel": row("plan", "id", "reason:text", action="cancel"),
    "fact set": row("fact_set", "entity attribute value", "expect link"),
    "fact add": row("fact_set", "entity attribute value", "link", mode="add"),
    "fact remove": row("fact_set", "entity attribute value", "link", mode="remove"),
    "fact unset": row("fact_set", "entity attribute", "expect", mode="unset"),
    "fact get": row("fact_search", "entity attribute"),
    "fact list": row("fact_search", "entity", "attribute limit"),
    "search": row("fact_search", "words", "limit"),
    "send": row("message", "to text", "question"),
    "reply": row("message", "answers text"),
    "inbox": row("message", "read", "ack"),
    "acknowledge": row("message", "read"),  # only MCP has it apart from `inbox --ack`
    "op begin": row("once_begin", "",
                    "key params:what class needs-approval:needs_approval budget amount"),
    "op start": row(None, "key", "token"),  # once_begin has started it already
    "op report": row("once_report", "key", "result token", outcome="done"),
    "op refuse": row("once_report", "key", "evidence:result token", outcome="nothing_happened"),
    "op abandon": row("once_report", "key", "token", outcome="unknown"),
    "spend settle": row("once_report", "key cost", outcome="done"),  # see Mcp.do()
    "reserve": row("reserve", "path", "shared"),
    "reserve release": row("reserve", "path", action="release"),
}

TYPES = {
    "priority": int, "attempts": int, "at_once": int, "limit": int,
    "timeout_ms": milliseconds, "wait_ms": milliseconds,
    "after": lambda text: text.split(","), "read": lambda text: [text],
}

# Options that MCP says with the value of another field, or not at all. None removes a field.
SAID_OTHERWISE = {
    "one": {"how": None},
    "ahead": {"how": "ahead"},
    "take-over": {"how": "take_over"},
    "retry-in": {"action": "retry"},
    "token": {},
    "ack": {},
    "by": {},
}


def translate(call):
    """The tool and its arguments, or None if MCP cannot say this."""
    if call.action not in MAP:
        return None
    tool, argument_names, option_names, fixed = MAP[call.action]
    if len(call.arguments) > len(argument_names) or set(call.options) - set(option_names):
        return None

    given = dict(zip(argument_names, call.arguments))
    given.update({option_names[option]: value for option, value in call.options.items()})
    arguments = dict(fixed)
    for name, value in given.items():
        if name in SAID_OTHERWISE:
            arguments.update(SAID_OTHERWISE[name])
        else:
            arguments[name] = TYPES.get(name, lambda same: same)(value)
    return tool, {name: value for name, value in arguments.items() if value is not None}


def was_done(tool, structured):
    """Where a command exits with an error, some tools give an ordinary answer that says no."""
    answer = structured["answer"]
    if tool == "next":
        return "id" in structured or "When you have read them" in answer
    if tool == "reserve":
        return "is yours until" in answer or "is free" in answer
    return structured.get("go", True)


def fields(tool, structured):
    """The fields of the command's JSON that the tool's answer has too."""
    if tool in ("add", "next") and "id" in structured:
        return {"seq": int(structured["id"])}
    return {}
