# Whatever stops work reaches a person.
