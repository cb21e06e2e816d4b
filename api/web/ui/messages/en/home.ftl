# The start page after sign-in.
home-tab = You are signed in again
home-tab-text = Your form is still open in the other tab. You can close this one.
home-nothing = No applications yet
home-nothing-text = Applications appear here once you have signed in to them.
home-aup = Please sign the acceptable use policy
home-aup-text = You can use your account without signing until { $day }.
home-aup-now = You must sign it before you can use applications again.
home-aup-go = Read and sign
home-recovery-text = Generate new codes, so that you can sign in without your device. If you have lost your device, replace your second factor.
home-recovery-go = Open Security
home-end = Your account expires on { $day }
home-end-text = Request an extension if you still need it.
home-end-go = Request extension
home-membership = Your membership of { $group } expires soon
home-membership-text = Your last day is { $day }. Ask a group manager to extend it.
home-memberships = { $count } of your memberships expire soon
home-memberships-text = The first expires after { $day }. Ask the group managers to extend them.
home-membership-go = Your groups
home-registrations =
    { $count ->
        [one] 1 registration request
       *[other] { $count } registration requests
    }
home-registrations-text = Awaiting your decision.
home-registrations-go = Review registrations
home-requests =
    { $count ->
        [one] 1 request to join a group
       *[other] { $count } requests to join a group
    }
home-requests-text = You manage the group or one of its parents.
home-requests-go = Review group requests
home-invitations =
    { $count ->
        [one] 1 member uses an invitation that went to another address
       *[other] { $count } members use an invitation that went to another address
    }
home-invitations-text = You decide whether it is the person whom you invited.
home-invitations-go = Review invitations
home-deletions =
    { $count ->
        [one] 1 account deletion request
       *[other] { $count } account deletion requests
    }
home-deletions-go = Review deletions
home-deletion-go = View request

home-greeting = Welcome, { $name }
home-overview = Open admin console
home-active = Your account is active.
home-active-until = Your account is valid until { $day }.
home-until = Until { $day }
home-requested = Requested on { $day }
home-all-groups = Show all your groups
home-commands = Command-line access
home-token = Get an access token with oidc-agent
home-token-register = Register a native application.
home-token-client-id = Then use its client ID below.
home-token-first = First time
home-token-later = After that
home-proxy = Get a VOMS proxy for { $vo }
home-certificate-missing = A proxy needs a certificate that is linked to your account
home-certificate-linked = Your certificate is linked
home-certificate-expired = Your certificate has expired
home-certificate-valid = Your certificate is valid until { $day }
