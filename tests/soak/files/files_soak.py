"""Agents on three replicas share a tracked directory, and use nothing but file tools.

After each round, the replicas exchange all records, and the checker judges what the agents saw.
A failed run keeps its directory. There, search the file `trace` for the path that the breach names.
"""

import argparse
import random
import sys
from collections import Counter
from json import JSONDecodeError
from pathlib import Path

TESTS = Path(__file__).resolve().parents[2]
sys.path += [str(TESTS / "soak"), str(TESTS / "frontends/cli/cluster")]

import files_accident_rules
import files_checker
import files_rewriters
import files_writers
import machines
from files_accidents import ACCIDENTS, Scene
from files_journal import Round
from files_operator import Operator
from files_round import Play
from files_texts import ERRANDS, Texts
from files_transports import TRANSPORTS, Transport


def play_round(operator: Operator, play: Play) -> list[str]:
    try:
        play.run()
    except JSONDecodeError as error:
        return [f"valid_json: an agent has read {error.doc!r}"]
    operator.inspect(play.journal)
    return list(dict.fromkeys(files_checker.breaches(play.journal)))


def play_accidents(operator: Operator, texts: Texts, names: list[str], seed: str) -> list[str]:
    operator.answer()
    operator.close_offers()
    breaches: list[str] = []
    for name in texts.chance.sample(names, len(names)):
        texts.chance.seed(f"{seed} {name}")
        breaches += files_accident_rules.breaches(Scene(operator.transport, texts, name).play())
    operator.forget_guesses()
    return breaches


def simulate(transport: Transport, args: argparse.Namespace) -> None:
    texts = Texts(transport.chance)
    operator = Operator(transport)
    operator.set_up(texts)
    if args.recurring:
        operator.first.write(ERRANDS, "# Errands\n")
        transport.settle()
    if args.watch:
        for replica in transport.replicas[1:]:
            replica.start_daemon("watch")

    journal = Round({})
    tally: Counter[str] = Counter()
    for number in range(1, args.rounds + 1):
        operator.answer()
        transport.site.trace(f"round {number} begins")
        transport.chance.seed(f"{args.seed} {number}")
        journal = Round(operator.first.files(), private=journal.private, depends=journal.depends, ticked=journal.ticked)
        play = Play(transport, texts, journal, number)
        if args.focus:
            play.focus(args.focus)

        breaches = play_round(operator, play)
        if args.accidents is not None:
            names = args.accidents or list(ACCIDENTS)[number % 3::3]
            breaches += play_accidents(operator, texts, names, f"{args.seed} {number}")
            tally["accidents"] += len(names)

        breaches = [breach for breach in breaches if breach.startswith(args.rule)]
        for breach in breaches:
            print(f"VIOLATION in round {number}, {breach}")
        if breaches == [args.known_breach]:
            print(f"expected failure: seed {args.seed} has the known breach, and no other")
            return
        if breaches:
            sys.exit(f"seed {args.seed} fails")

        tally["saves"] += len(journal.saves)
        tally["stale"] += sum(save.stale for save in journal.saves)
        tally.update(item.kind for item in journal.items)

    if args.known_breach:
        sys.exit(f"seed {args.seed} no longer has the known breach. If it is fixed, run this seed without --known-breach.")
    print(f"ok seed {args.seed}:", ", ".join(f"{count} {what}" for what, count in tally.items()))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("strata", type=Path, help="the program")
    parser.add_argument("--over", choices=TRANSPORTS, default="sync", help="how records travel")
    parser.add_argument("--watch", action="store_true", help="with `--over sync`: two replicas run `strata watch`")
    parser.add_argument("--writers", action="store_true", help="play slow and dying writers beside sync services")
    parser.add_argument("--rewriters", action="store_true", help="play quick whole-file writers on a slow disk")
    parser.add_argument("--recurring", action="store_true", help="agents also add and remove the same errands")
    parser.add_argument("--seed", type=int, default=random.randrange(1_000_000))
    parser.add_argument("--rounds", type=int, default=6, help="six have each mix of hooks and kills")
    parser.add_argument("--rule", default="", help="report only the breaches of this rule")
    parser.add_argument("--known-breach", metavar="TEXT", help="pass only if a round has exactly this breach")
    parser.add_argument("--focus", metavar="FILE", help="short rounds on one file, such as state.json or QUEUE.md")
    parser.add_argument("--accidents", nargs="*", choices=ACCIDENTS, metavar="NAME",
                        help=f"after each round, play these, or else a third of all in turn: {', '.join(ACCIDENTS)}")
    args = parser.parse_args()
    if args.accidents is not None and (args.watch or args.over != "sync"):
        parser.error("--accidents needs --over sync, without --watch")
    if args.watch and args.over != "sync":
        parser.error("--watch needs --over sync")
    if (args.writers or args.rewriters) and args.over != "sync":
        parser.error("--writers and --rewriters need --over sync")
    if args.over == "cluster":
        machines.prepare()

    print(f"# seed {args.seed} over {args.over}")
    with machines.Site(args.strata.resolve()) as site:
        transport = TRANSPORTS[args.over](site, random.Random(args.seed))
        if args.writers:
            files_writers.simulate(transport, args.rounds)
        elif args.rewriters:
            files_rewriters.simulate(transport, args.rounds)
        else:
            simulate(transport, args)


if __name__ == "__main__":
    main()
