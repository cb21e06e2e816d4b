# The admin dashboard.

# Pending tasks and their buttons.
overview-registrations =
    { $count ->
        [one] 1 registration request is waiting for approval
       *[other] { $count } registration requests are waiting for approval
    }
overview-group-requests =
    { $count ->
        [one] 1 group request is waiting for approval
       *[other] { $count } group requests are waiting for approval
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
overview-claims-detail = Approve only if the invitation was meant for them.
overview-decide = Decide
overview-accounts =
    { $count ->
        [one] 1 account expires within two weeks
       *[other] { $number } accounts expire within two weeks
    }
overview-accounts-used =
    { $count ->
        [one] 1 of these users signed in during the last week.
       *[other] { $count } of these users signed in during the last week.
    }
overview-ends = Many accounts or applications are about to expire
overview-ends-detail = Nothing happens until you approve.
overview-email = Emails are not being delivered
overview-email-detail = Ask your operator to check the mail server.
overview-ask = Ask for help
overview-rotation = { $name } still has its old secret
overview-rotation-detail = The old secret stops working on { $day }.
overview-rotation-finish = Finish rotation
overview-aup = There is no acceptable use policy
overview-aup-detail = Users can register without accepting any terms.
overview-write = Write policy

# Usage statistics.
overview-sign-ins = Sign-ins
overview-tokens = Tokens issued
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
overview-changes = Recent activity
overview-history = Open audit log
overview-ago = { $duration } ago

# Approval of a mass expiry of accounts or clients.
overview-ends-title =
    { $count ->
        [0] No expiries await approval
        [one] One account or application is about to expire
       *[other] { $count } accounts and applications are about to expire
    }
overview-ends-text = This is more than usual, so nothing happens until you approve. If the list looks wrong, check the source of the end dates first.
overview-ends-changed = The list has changed meanwhile. Please look at it again.
overview-agree = Approve expiry
overview-what-comes = Next status
overview-explain = Reason
overview-suspended = Suspended
overview-removed = Removed
overview-ended = The end date has passed
overview-unused = Unused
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

# Headings, actions and empty states.
overview-expiries = Pending expiries
overview-ends-empty = If unusually many accounts or applications expire together, they appear here for approval.
overview-add-client = Add application
overview-invite = Invite users
overview-attention = Needs attention
overview-no-tasks = Nothing needs attention
overview-no-tasks-detail = Requests and problems that you can resolve appear here.
overview-view-users = View users
overview-webhook-failing = Deliveries to “{ $name }” are failing
overview-webhook-restored = Deliveries to “{ $name }” are paused after a restore
overview-deliveries = View deliveries
overview-just-now = Just now

# Statistics tiles and chart cards.
overview-percent = { $percent }%
overview-new-users = { $number } new in 30 days
overview-active = Active in 14 days
overview-active-share = { $share } of all users
overview-factor = MFA
overview-factor-count =
    { $count ->
        [one] { $number } user has a second factor
       *[other] { $number } users have a second factor
    }
overview-failed = Failed sign-ins
overview-failed-none = None in 30 days
overview-failed-peak = Highest on { $date }
overview-total = { $number } in the last 30 days
overview-legend-successful = Successful
overview-legend-failed = Failed
overview-by-client = By application
overview-no-chart = Nothing to show yet
overview-no-chart-detail = A chart appears once members start using your applications.

# The set-up checklist.
setup-welcome = Welcome to Woad, { $name }
setup-intro = Your realm is running. A few more steps, and it is ready for its first members.
setup-progress = { $done } of { $total } done
setup-title = Set up your realm
setup-hide = Hide checklist
setup-show = Show checklist
setup-done = Done:
setup-edit = Edit
setup-name = Name your organisation
setup-name-detail = Its name and support contact appear on the sign-in page.
setup-name-action = Set name
setup-help-action = Add support contact
setup-test-detail = Check that emails arrive, and how they look.
setup-test-action = Test delivery
setup-email = Turn on email notifications
setup-email-detail = Once you choose a language, members are notified of changes to their accounts.
setup-email-operator = Ask your operator to configure a mail server first.
setup-email-action = Choose language
setup-factor = Protect your account
setup-factor-detail = Administrators should use a passkey or an authenticator app.
setup-factor-action = Add a second factor
setup-client = Add your first application
setup-client-detail = With settings that are ready to paste.
setup-source = Connect an identity source
setup-source-detail = Let members use their institution’s account: eduGAIN, LDAP or OIDC.
setup-source-action = Connect
setup-aup = Publish an acceptable use policy
setup-aup-detail = Members accept it the first time they sign in.
setup-invite = Invite your colleagues
setup-invite-detail = Paste a list of email addresses, or share one link.
setup-import = Do you already have a list of users?
setup-import-action = Import your users
setup-endpoints = Endpoints
setup-issuer = Issuer URL
setup-login-url = Sign-in page for members

# The cluster page and card.
cluster-intro = The servers that run this realm. Only operators can change them.
cluster-healthy = Healthy
cluster-healthy-detail = The nodes report no problems.
cluster-degraded = Degraded
cluster-degraded-detail = The cluster is serving requests, but needs attention. Ask your operator to run “woadctl cluster doctor”.
cluster-no-quorum = No quorum
cluster-no-quorum-detail = Too few nodes are online to save changes. Contact your operator immediately.
cluster-unknown = The cluster’s status is not available at the moment
cluster-online = Nodes online
cluster-online-count = { $online } of { $total }
cluster-tolerance = Fault tolerance
cluster-tolerance-detail = Voting nodes that can still fail
cluster-backup = Last backup
cluster-no-backup = None known
cluster-no-backup-detail = Ask your operator to schedule backups
cluster-version = Version
cluster-status = Status
cluster-nodes = Nodes
cluster-node = Node { $id }
cluster-reachable = Online
cluster-unreachable = Not responding
cluster-disk-low = Low disk space
cluster-disk-full = Disk full
cluster-leader = Leader
cluster-follower = Follower
cluster-learner = Joining
cluster-read-replica = Read replica
