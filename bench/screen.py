#!/usr/bin/env python3
"""Measures the secret screen: how many made-up keys it holds, and which files of any folders.

    ninja -C build tests/engine/privacy/bench_screen
    bench/screen.py build/tests/engine/privacy/bench_screen [--seed N] [FOLDER ...]

All keys come from a seeded generator. For a folder, it lists the files that would be held, without their values.
"""
import argparse
import base64
import hashlib
import random
import re
import string
import subprocess
import tempfile
from collections import Counter
from pathlib import Path

KEYS_OF_FORMAT = 100
ALPHABETS = {
    "a": string.ascii_letters + string.digits,
    "u": string.ascii_letters + string.digits + "_-",
    "b": string.ascii_letters + string.digits + "+/",
    "p": string.ascii_letters + string.digits + "!#$%&*@^",
    "h": "0123456789abcdef",
    "l": string.ascii_lowercase + string.digits,
    "U": string.ascii_uppercase + string.digits,
    "L": string.ascii_letters,
    "d": string.digits,
}
UUID = "<h8>-<h4>-4<h3>-a<h3>-<h12>"
PEM_BODY = "\n<b64>" * 6 + "\n"

# The usual name of each value, and its format. <a36> stands for 36 characters of the alphabet "a".
MARKED_FORMATS = {
    "ANTHROPIC_API_KEY": "sk-ant-api03-<u93>AA",
    "CLAUDE_CODE_OAUTH_TOKEN": "sk-ant-oat01-<u93>AA",
    "OPENAI_API_KEY": "sk-proj-<u74>T3BlbkFJ<u74>",
    "OPENROUTER_API_KEY": "sk-or-v1-<h64>",
    "DEEPSEEK_API_KEY": "sk-<h32>",
    "MINIMAX_API_KEY": "sk-cp-<u119>",
    "KIMI_API_KEY": "sk-kimi-<a64>",
    "QWEN_API_KEY": "sk-sp-<h32>",
    "GEMINI_API_KEY": "AQ.Ab8RN6<u44>",
    "GOOGLE_API_KEY": "AIza<u35>",
    "GOOGLE_CLIENT_SECRET": "GOCSPX-<u28>",
    "GOOGLE_ACCESS_TOKEN": "ya29.<u160>",
    "GOOGLE_REFRESH_TOKEN": "1//0<u99>",
    "GROQ_API_KEY": "gsk_<a52>",
    "XAI_API_KEY": "xai-<a80>",
    "PERPLEXITY_API_KEY": "pplx-<a48>",
    "NVIDIA_API_KEY": "nvapi-<u64>",
    "FIREWORKS_API_KEY": "fw_<a24>",
    "REPLICATE_API_TOKEN": "r8_<a37>",
    "HF_TOKEN": "hf_<L34>",
    "ELEVENLABS_API_KEY": "sk_<h48>",
    "FIRECRAWL_API_KEY": "fc-<h32>",
    "TAVILY_API_KEY": "tvly-dev-<a32>",
    "BROWSERBASE_API_KEY": "bb_live_<u27>",
    "APIFY_TOKEN": "apify_api_<a36>",
    "AWS_ACCESS_KEY_ID": "AKIA<U16>",
    "AWS_BEARER_TOKEN_BEDROCK": "ABSK<b128>",
    "AZURE_CLIENT_SECRET": "<a3>8Q~<u34>",
    "ALIBABA_ACCESS_KEY_ID": "LTAI<a20>",
    "DIGITALOCEAN_TOKEN": "dop_v1_<h64>",
    "HEROKU_API_KEY": "HRKU-AA<u58>",
    "FLY_API_TOKEN": "fm2_<b200>",
    "NETLIFY_AUTH_TOKEN": "nfp_<a36>",
    "SUPABASE_ACCESS_TOKEN": "sbp_<h40>",
    "DATABRICKS_TOKEN": "dapi<h32>",
    "PLANETSCALE_TOKEN": "pscale_tkn_<u43>",
    "PULUMI_ACCESS_TOKEN": "pul-<h40>",
    "TERRAFORM_TOKEN": "<a14>.atlasv1.<a67>",
    "VAULT_TOKEN": "hvs.<u95>",
    "DOPPLER_TOKEN": "dp.pt.<a43>",
    "OP_SERVICE_ACCOUNT_TOKEN": "ops_eyJ<a300>",
    "GITHUB_TOKEN": "ghp_<a36>",
    "GITHUB_OAUTH_TOKEN": "gho_<a36>",
    "GITHUB_PAT": "github_pat_<a22>_<a59>",
    "GITLAB_TOKEN": "glpat-<u20>",
    "GITLAB_RUNNER_TOKEN": "glrt-<u20>",
    "CIRCLECI_TOKEN": "CCIPAT_<a22>_<h40>",
    "DOCKER_TOKEN": "dckr_pat_<u27>",
    "NPM_TOKEN": "npm_<a36>",
    "PYPI_TOKEN": "pypi-AgEIcHlwaS5vcmc<u150>",
    "RUBYGEMS_API_KEY": "rubygems_<h48>",
    "SENTRY_AUTH_TOKEN": "sntryu_<h64>",
    "GRAFANA_TOKEN": "glsa_<a32>_<h8>",
    "NEW_RELIC_API_KEY": "NRAK-<U27>",
    "POSTMAN_API_KEY": "PMAK-<h24>-<h34>",
    "SLACK_BOT_TOKEN": "xoxb-<d12>-<d13>-<a24>",
    "SLACK_APP_TOKEN": "xapp-1-<U11>-<d13>-<h64>",
    "SLACK_REFRESH_TOKEN": "xoxe-1-<U146>",
    "SLACK_WEBHOOK_URL": "https://hooks.slack.com/services/T<U10>/B<U10>/<a24>",
    "DISCORD_BOT_TOKEN": "MT<a24>.G<u5>.<u38>",
    "DISCORD_WEBHOOK_URL": "https://discord.com/api/webhooks/<d19>/<u68>",
    "TELEGRAM_BOT_TOKEN": "<d10>:AA<u33>",
    "MATRIX_ACCESS_TOKEN": "syt_<a8>_<L20>_<a6>",
    "WHATSAPP_ACCESS_TOKEN": "EAAM<a180>",
    "NOTION_TOKEN": "ntn_<d11><a35>",
    "LINEAR_API_KEY": "lin_api_<a40>",
    "JIRA_API_TOKEN": "ATATT3<u177>=<U8>",
    "AIRTABLE_TOKEN": "pat<a14>.<h64>",
    "HUBSPOT_TOKEN": "pat-na1-" + UUID,
    "SHOPIFY_ACCESS_TOKEN": "shpat_<h32>",
    "STRIPE_SECRET_KEY": "sk_live_<a99>",
    "STRIPE_TEST_KEY": "sk_test_<a99>",
    "SENDGRID_API_KEY": "SG.<u22>.<u43>",
    "BREVO_API_KEY": "xkeysib-<h64>-<a16>",
    "MAILGUN_API_KEY": "key-<h32>",
    "MAILCHIMP_API_KEY": "<h32>-us14",
    "SESSION_JWT": "<jwt>",
    "DATABASE_URL": "postgresql://app:<a20>@db.invalid:5432/shop",
    "REDIS_URL": "rediss://:<h32>@cache.invalid:6379",
    "AGE_IDENTITY": "AGE-SECRET-KEY-1<U58>",
    "DEPLOY_KEY": f"-----BEGIN OPENSSH PRIVATE {'KEY'}-----{PEM_BODY}-----END OPENSSH PRIVATE KEY-----",
}
# Nothing but a name tells these from a checksum or an id.
PLAIN_FORMATS = {
    "AWS_SECRET_ACCESS_KEY": "<b40>",
    "CLOUDFLARE_API_TOKEN": "<u40>",
    "COHERE_API_KEY": "<a40>",
    "DATADOG_API_KEY": "<h32>",
    "DISCORD_CLIENT_SECRET": "<u32>",
    "MATTERMOST_TOKEN": "<l26>",
    "OPENCLAW_GATEWAY_TOKEN": "<h48>",
    "SNYK_TOKEN": UUID,
    "TWITCH_CLIENT_SECRET": "<l30>",
    "DB_PASSWORD": "<p20>",
}
CONTEXTS = [
    "{NAME}={value}\n",
    'export {NAME}="{value}"\r\n',
    '{{"{camel}": "{value}"}}\n',
    "service:\n  {name}: {value}\n",
    "- **{Words}:** `{value}`\n",
    "The {words} is {value}.\n",
    "| {Words} | {value} |\n",
    "tool --{flag} {value} --verbose\n",
    '{{"output": "started\\n{{\\"{name}\\": \\"{value}\\"}}"}}\n',
    'client = Client({name}="{value}")\n',
]
# Here, other words or lines stand between the name and the value.
LOOSE_CONTEXTS = [
    'const {camel}: string = "{value}";\n',
    "| Service | {Words} | Owner |\n|---|---|---|\n| Maps | {value} | Ann |\n",
    "service,{name}\nmaps,{value}\n",
    "## {Words}\n{value}\n",
    "* **{Words}** (production, read-only): `{value}`\n",
]


def make_key(form: str, rng: random.Random) -> str:
    if form == "<jwt>":
        header = rng.choice(['{"alg":"HS256","typ":"JWT"}', '{"typ":"JWT","alg":"RS256"}', '{"kid":"1","alg":"ES256"}'])
        parts = [header.encode(), f'{{"sub":"{rng.getrandbits(64)}"}}'.encode(), rng.randbytes(32)]
        return ".".join(base64.urlsafe_b64encode(part).decode().rstrip("=") for part in parts)
    return re.sub(r"<(\w)(\d+)>", lambda m: "".join(rng.choices(ALPHABETS[m[1]], k=int(m[2]))), form)


def in_context(context: str, name: str, value: str) -> str:
    words = name.lower().replace("_", " ")
    camel = words[0] + words.title().replace(" ", "")[1:]
    return context.format(NAME=name, name=name.lower(), words=words, Words=words.capitalize(), camel=camel,
                          flag=words.replace(" ", "-"), value=value)


def held(program: str, paths: list[Path]) -> list[list[str]]:
    listing = "".join(f"{path}\n" for path in paths)
    printed = subprocess.run([program], input=listing, text=True, stdout=subprocess.PIPE, check=True).stdout
    return [line.split("\t") for line in printed.splitlines()]


def measure_keys(program: str, title: str, formats: dict[str, str], contexts: list[str], seed: int) -> None:
    rng = random.Random(seed)
    with tempfile.TemporaryDirectory() as folder:
        paths = []
        for name, form in formats.items():
            for number in range(KEYS_OF_FORMAT):
                paths.append(Path(folder, f"{name}.{number}"))
                paths[-1].write_text(in_context(contexts[number % len(contexts)], name, make_key(form, rng)))
        counts = Counter(Path(row[0]).stem for row in held(program, paths))

    total = sum(counts.values())
    print(f"{title}: {total} of {len(paths)} keys held ({total / len(paths):.1%}), in {len(formats)} formats")
    missed = [f"{name} {KEYS_OF_FORMAT - counts[name]}" for name in formats if counts[name] < KEYS_OF_FORMAT]
    print(f"  missed: {', '.join(missed) or 'none'}")


def measure_folder(program: str, folder: Path) -> None:
    """Files with the same content count once."""
    files = [path for path in sorted(folder.rglob("*")) if path.is_file() and ".git" not in path.parts]
    distinct = list({hashlib.sha256(path.read_bytes()).digest(): path for path in files}.values())
    rows = held(program, distinct)
    print(f"{folder}: {len(rows)} of {len(distinct)} files held")
    for path, line, kind in rows:
        print(f"  {path}:{line}: {kind}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program")
    parser.add_argument("folders", nargs="*", type=Path)
    parser.add_argument("--seed", type=int, default=1)
    args = parser.parse_intermixed_args()

    formats = MARKED_FORMATS | PLAIN_FORMATS
    bare = ["- for the skill, use {value}\n"]
    measure_keys(args.program, "in context", formats, CONTEXTS, args.seed)
    measure_keys(args.program, "in a loose context", formats, LOOSE_CONTEXTS, args.seed)
    measure_keys(args.program, "bare, with a prefix or structure", MARKED_FORMATS, bare, args.seed)
    measure_keys(args.program, "bare, without", PLAIN_FORMATS, bare, args.seed)
    for folder in args.folders:
        measure_folder(args.program, folder)


if __name__ == "__main__":
    main()
