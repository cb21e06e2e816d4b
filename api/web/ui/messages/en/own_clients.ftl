# Clients that have access to the user's account, and clients that the user registered.
own-applications-title = Your applications
own-applications-count =
    { $count ->
        [0] No application can use your account
        [one] 1 application can use your account
       *[other] { $count } applications can use your account
    }
own-applications-none = An application that asks for access, and gets it from you, appears here.
own-applications-text = Each keeps access while you are away, or signs you in without asking.
own-applications-since = Allowed
own-applications-until = Until
own-applications-once = It keeps the access that you gave it once. It asks again the next time.
own-applications-preapproved = Your organisation vouches for it, so it did not have to ask.
own-applications-more = There are more. They appear here as you withdraw the access of these.
own-applications-revoke = Withdraw access
own-applications-revoke-name = Withdraw access of { $name }
own-applications-revoke-title = Withdraw the access of { $name }?
own-applications-revoke-now = { $name } can no longer see or do anything in your name.
own-applications-revoke-later = If you sign in there again, { $name } has to ask you first.
own-applications-revoke-preapproved = If you sign in there again, { $name } gets access without asking, because { $organisation } vouches for it.
own-applications-revoked = { $name } has no access to your account any more.
own-applications-revoked-all = This application has no access to your account any more.

own-applications-own = Applications that you look after
own-applications-own-none = If you write an application in which people sign in with their account here, register it.
own-applications-new = New application
own-applications-suspended = suspended by an administrator
own-applications-ends = is deleted on { $day } if nobody uses it until then
own-applications-create = Create application
own-applications-create-after = Then you get its id and its secret to copy.
own-applications-created = { $name } is ready
own-applications-created-before = This application was made already, and its secret was shown then. If you don't have it any more, make a new one.
own-applications-left-out = Only an administrator can allow it to ask for this: { $scopes }
own-applications-full = You look after 100 applications, and nobody can have more. Delete one that is not used any more.
own-applications-closed = Applications can't be registered here. Ask an administrator for one.

own-applications-try = Try it
own-applications-save = Save
own-applications-saved = Saved.
own-applications-credentials = What it needs to know
own-applications-secret = New secret…
own-applications-secret-title = A new secret for { $name }?
own-applications-secret-text = The secret that { $name } has now ceases to work at once. Nobody can sign in there until it has the new one.
own-applications-secret-submit = Make a new secret
own-applications-secret-created = The new secret of { $name }
own-applications-delete = Delete
own-applications-delete-title = Delete { $name }?
own-applications-delete-users =
    { $count ->
        [0] Nobody uses it.
        [one] 1 person uses it, and can't sign in there any more.
       *[other] { $count } people use it, and can't sign in there any more.
    }
own-applications-delete-many = More than 1,000 people use it, and can't sign in there any more.
own-applications-delete-unknown = Whoever uses it can't sign in there any more.
own-applications-delete-text = This can't be taken back: if you register { $name } again, it has another id.
own-applications-deleted = { $name } is deleted.
own-applications-gone = This application is deleted.
