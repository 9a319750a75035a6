"""Fails unless the ledger has booked each payment that was accepted until the last fault ended."""

import json
import os
import sys
from pathlib import Path


def main() -> None:
    folder = Path(os.environ["TIDEMARK_DRILL_DIR"])
    until_ms = max(fault["endMs"] for fault in json.load(sys.stdin)["faults"])
    rows = [line.split() for line in (folder / "accepted.txt").read_text().splitlines()]
    accepted = {payment for payment, time_ms in rows if int(time_ms) <= until_ms}
    missing = accepted - set((folder / "booked.txt").read_text().splitlines())
    print(f"{len(missing)} of {len(accepted)} accepted payments are not booked")
    sys.exit(1 if missing or not accepted else 0)


if __name__ == "__main__":
    main()
