# Users' text stays text.
