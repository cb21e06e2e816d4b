# Pages for approving or rejecting registration requests.
requests-pages = Requests
requests-registrations = Registrations
requests-groups = Groups
requests-invitations = Invitations
requests-tab = { $name } ({ $count })
requests-count =
    { $count ->
        [0] Nobody waits for your decision.
        [one] 1 person asks for an account.
       *[other] { $count } people ask for an account.
    }
requests-found =
    { $count ->
        [0] Nobody who waits has these words in their name or address.
        [one] 1 person who waits has these words in their name or address.
       *[other] { $count } people who wait have these words in their name or address.
    }
requests-search = Name or address
requests-next = The next ones
requests-choose = Choose
requests-more = Details
requests-unproved = address not confirmed yet
requests-waits = waiting for { $duration }
requests-decide = Those you have chosen
requests-decide-one = Your decision
requests-approve = Approve
requests-reject-title = Refuse…
requests-reason = Reason
requests-tell = Tell them by mail
requests-reject = Refuse
requests-none-chosen = You have chosen nobody, so nothing has happened.

requests-approved = { $name } has an account.
requests-rejected = { $name } is refused.
requests-approved-by = { $name } has an account: { $by } approved before you.
requests-rejected-by = { $name } was refused by { $by }.
requests-waits-on = { $name } still waits. { $reason }
requests-name-taken = Somebody else has the user name.
requests-email-taken = A member has this e-mail address already.
requests-certificate-taken = A member has this certificate already.
requests-linked-account = Signs in with
requests-explain-erased = Address or certificate were those of somebody who was erased. The operators of this service can give them back.
requests-explain-other = The account could not be made as it was applied for.

requests-alike = May be { $name }: { $reason }.
requests-alike-certificate = same certificate
requests-alike-certificate-name = same name in the certificate
requests-alike-address = same e-mail address
requests-alike-name = similar name
requests-ask = Ask whether this is their account
requests-asked = They were asked by mail whether this is their account.
requests-ask-done = The question is on its way. If they say yes, their account gets what they applied for.
requests-invited = Was invited as { $address }, and applies with another address.
requests-invited-lapsed = Was invited by somebody who may no longer invite.
requests-invited-gone = Came by an invitation that no longer counts: somebody else has used it, or it was withdrawn or has ended.

requests-back = All registrations
requests-explain = Why they want to join
requests-since = Applied on
requests-state-new = The address is not confirmed yet. You can decide all the same.
requests-state-confirmed = The address is confirmed, and somebody has to decide.
requests-state-approved = This registration is approved.
requests-state-rejected = This registration is refused.
requests-again-title = Has the mail not arrived?
requests-again-text = They get a new link, and the earlier one ends. If the address is wrong, correct it here.
requests-again = Send the mail again
requests-again-done = The mail is on its way.
requests-email-unavailable = No mail can be sent at the moment. Try again later.
requests-changed = This has changed meanwhile, so nothing was done.
