# The admin dashboard.
overview-title =
    { $count ->
        [0] Nothing needs you today
        [1] One thing needs you
        [2] Two things need you
        [3] Three things need you
        [4] Four things need you
        [5] Five things need you
        [6] Six things need you
       *[other] { $count } things need you
    }

# Pending tasks and their buttons.
overview-registrations =
    { $count ->
        [one] One person asks for an account
       *[other] { $count } people ask for an account
    }
overview-group-requests =
    { $count ->
        [one] One member wants to join a group
       *[other] { $count } requests to join groups are open
    }
overview-waited =
    { $count ->
        [one] Waiting for { $duration }.
       *[other] The first has waited for { $duration }.
    }
overview-review = Review
overview-claims =
    { $count ->
        [one] A member wants to use an invitation to another address
       *[other] { $count } members want to use invitations to other addresses
    }
overview-claims-detail = If you know them, let them.
overview-decide = Decide
overview-accounts =
    { $count ->
        [one] One account ends within two weeks
       *[other] { $count } accounts end within two weeks
    }
overview-accounts-used =
    { $count ->
        [one] One of these people signed in during the last week.
       *[other] { $count } of these people signed in during the last week.
    }
overview-look-through = Look through
overview-ends = Many accounts or applications are about to end at once
overview-ends-detail = Nothing happens until you agree.
overview-email = No mail gets out
overview-email-detail = Invitations and links wait. Whoever runs the mail server should look at it.
overview-ask = Ask for help
overview-aup = New people agree to no rules of use
overview-aup-detail = They can ask for an account, but there are no rules yet.
overview-write = Write them

# Usage statistics. Each label is shown after its number.
overview-figures = The last two weeks
overview-sign-ins =
    { $count ->
        [one] sign-in
       *[other] sign-ins
    }
overview-signed-in = of { $all } people signed in
overview-tokens =
    { $count ->
        [one] token for applications
       *[other] tokens for applications
    }
overview-compared = { $what }, { $how }
overview-same = about as many as before
overview-more = { $percent }% more than before
overview-fewer = { $percent }% fewer than before
overview-times =
    { $times ->
        [2] twice as many as before
       *[other] { $times } times as many as before
    }

# Recent changes.
overview-changes = What changed
overview-history = Whole history
overview-what = What
overview-by = By
overview-when = When
overview-ago = { $duration } ago

# One-line cluster status.
overview-nodes =
    { $count ->
        [one] The node is up.
        [2] Both nodes are up.
       *[other] All { $count } nodes are up.
    }
overview-nodes-some = { $answering } of { $count } nodes are up.
overview-backup = The last backup is { $duration } old.
overview-no-backup = There is no backup yet.

# Approval of a mass expiry of accounts or clients.
overview-ends-title =
    { $count ->
        [0] Nobody waits for your agreement
        [one] One account or application is about to end
       *[other] { $count } accounts and applications are about to end
    }
overview-ends-text = That is more than usual, so nothing happens until you agree. If it looks wrong, leave it, and look at where the end dates come from.
overview-ends-changed = The list has changed meanwhile. Please look at it again.
overview-agree = Let them end
overview-who = Whose
overview-what-comes = What comes
overview-explain = Why
overview-suspended = Suspended
overview-removed = Removed
overview-ended = The end date has passed
overview-unused = Nobody uses it
overview-keep = Keep { $name }
overview-ends-more =
    { $count ->
        [one] And one more.
       *[other] And { $count } more.
    }
overview-agreed =
    { $count ->
        [one] One account or application ends now.
       *[other] { $count } accounts and applications end now.
    }
overview-kept = { $name } stays.
overview-not-kept = { $name } could not be kept. Please look again.
overview-not-kept-ended = The end date of { $name } has passed. Set a later one.

# Charts.
chart-today = Today
chart-description = { $title }, per day. The highest value is { $number }, on { $date }.
