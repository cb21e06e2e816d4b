# The page for accepting an invitation.
invitation-title = You are invited
invitation-from = { $inviter } invites you to join { $organisation }.
invitation-text = You are invited to join { $organisation }.
invitation-groups = You will be a member of:
invitation-accept = Join as { $user }
invitation-new-account = If you want a new account instead, sign out first: “Not you?” brings you back here.
invitation-other-address = The invitation was sent to { $address }, which is no address of your account. Whoever invited you is asked first.
invitation-asked = Your use of the invitation to { $address } has to be approved. You will get an email.
invitation-others-first = Another member has asked to use this invitation, which was sent to { $address }. Once that is decided, you can ask as well.
invitation-member = You have an account here?
invitation-submit = Join
invitation-known = There is an account with this address already. Sign in to it, and accept the invitation there.
invitation-linked = You need no password. Sign in with the account that you have just used.

# The page for sending invitations.
invite-title = Invite somebody
invite-text = They get an email with a link that works for seven days. New users need no further approval.
invite-name-hint = For the greeting.
invite-join = Groups that they join
invite-groups = Further groups
invite-groups-hint = By full name, between commas: cms, cms/analysis.
invite-language = Language of the mail
invite-submit = Invite
invite-no-users = You may invite nobody: administrators do, and those who manage a group that people can apply to.
invite-open = Waiting for an answer
invite-none = Nobody is invited at the moment.
invite-by = Invited by
invite-sent = Invited on
invite-ends = Link ends
invite-again = Send again
invite-revoke = Withdraw
invite-claims = Waiting for approval
invite-claim = would like to use the invitation that was sent to { $address }. May they join?
invite-allow = Yes, let them join
invite-reject = No
invite-no-group = There is no group called { $name }.
invite-too-many = An invitation is for at most { $count } groups.
invite-gone = This invitation, or one of its groups, is gone.
invite-email-unavailable = No mail can be sent at the moment, so nobody was invited. Tell the operators of this service.
invite-done = The invitation is on its way.
invite-done-again = The invitation is sent again. The earlier link works no more.
invite-done-revoked = The invitation is withdrawn.
invite-done-allowed = They have joined, and get a mail about it.
invite-done-rejected = They do not join. The invited person can still use the link.

# Email delivery status.
email-failed = The mail did not arrive: { $answer }
email-late = The mail has not arrived yet, and is tried again: { $answer }
email-in-doubt = It is not known whether the mail arrived: { $answer }
email-dropped = An operator dropped the mail before it was sent.
invite-needs-other-approver = A manager of the parent group or an administrator has to approve this.
