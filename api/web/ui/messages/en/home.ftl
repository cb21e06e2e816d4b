# The start page after sign-in.
home-tab = You are signed in again
home-tab-text = What you typed waits in the other tab. You can close this one.
home-where = Where do you want to go?
home-nothing = Nothing waits for you
home-nothing-text = Applications in which you sign in with this account appear here.
home-aup = Please sign the rules of use
home-aup-text = Until { $day } everything goes on as it is.
home-aup-now = Then everything goes on.
home-aup-go = Read and sign
home-end = Your account ends on { $day }
home-end-text = Ask for more time if you still need it.
home-end-go = Ask for more time
home-membership = You leave the group { $group } soon
home-membership-text = Your last day in it is { $day }. Ask those who look after it if you want to stay.
home-memberships = You leave { $count } groups soon
home-memberships-text = The first of them after { $day }. Ask those who look after them if you want to stay.
home-membership-go = Your groups
home-registrations =
    { $count ->
        [one] 1 person asks for an account
       *[other] { $count } people ask for an account
    }
home-registrations-text = They wait for your decision.
home-registrations-go = Look at registrations
home-requests =
    { $count ->
        [one] 1 person wants to join a group
       *[other] { $count } people want to join a group
    }
home-requests-text = You look after the group, or one above it.
home-requests-go = Look at group requests
home-invitations =
    { $count ->
        [one] 1 member uses an invitation that went to another address
       *[other] { $count } members use an invitation that went to another address
    }
home-invitations-text = You decide whether it is the person whom you invited.
home-invitations-go = Look at invitations
