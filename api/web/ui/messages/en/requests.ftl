# Pages for approving or rejecting registration requests.
requests-pages = Requests
requests-registrations = Registrations
requests-groups = Memberships
requests-invitations = Invitations
requests-count =
    { $count ->
        [0] No requests need your decision.
        [one] 1 person has requested an account.
       *[other] { $count } people have requested an account.
    }
requests-found =
    { $count ->
        [0] No request matches.
        [one] 1 request matches.
       *[other] { $count } requests match.
    }
requests-search = Name or email
requests-choose = Choose
requests-more = Details
requests-unproved = Email not verified
requests-waits = Waiting for { $duration }
requests-decide = Selected requests
requests-decide-one = Your decision
requests-intro = Decide who joins, and invite new users.
requests-request = Request
requests-status = Status
requests-empty = No requests to show
requests-empty-text = Requests for an account appear here.
group-requests-empty-text = Requests to join the groups that you manage appear here.
requests-select-hint = Select requests to reject them, or to approve several at once.
requests-approve = Approve
requests-reject-title = Reject…
requests-reason = Reason
requests-tell = Notify them by email
requests-reject = Reject
requests-none-chosen = Select at least one row first.

requests-approved = { $name } has an account.
requests-rejected = { $name } was rejected.
requests-approved-by = { $name } has an account: { $by } approved before you.
requests-rejected-by = { $name } was rejected by { $by }.
requests-waits-on = { $name } still waits. { $reason }
requests-name-taken = The username is taken.
requests-email-taken = A member has this email address already.
requests-certificate-taken = A member has this certificate already.
requests-linked-account = Signs in with
requests-explain-erased = Address or certificate were those of somebody who was erased. The operators of this service can give them back.
requests-explain-other = The account could not be made as it was applied for.

requests-alike = May be { $name }: { $reason }.
requests-alike-certificate = same certificate
requests-alike-certificate-name = same name in the certificate
requests-alike-address = same email address
requests-alike-name = similar name
requests-ask = Ask whether this is their account
requests-asked = They were asked by email whether this is their account.
requests-ask-done = The question is on its way. If they say yes, their account gets what they applied for.
requests-invited = Was invited as { $address }, and applies with another address.
requests-invited-lapsed = Was invited by a user who may no longer invite.
requests-invited-gone = Came by an invitation that no longer counts: somebody else has used it, or it was withdrawn or has ended.

requests-explain = Why they want to join
requests-since = Applied on
requests-state-new = The address is not confirmed yet. You can decide all the same.
requests-state-confirmed = The email address is verified, and the request awaits a decision.
requests-state-approved = This registration is approved.
requests-state-rejected = This registration was rejected.
requests-again-title = Has the email not arrived?
requests-again-text = They get a new link, and the earlier one ends. If the address is wrong, correct it here.
requests-again = Resend the email
requests-again-done = The email is on its way.
requests-email-unavailable = No email can be sent at the moment. Try again later.
requests-changed = This has changed meanwhile, so nothing was done.
