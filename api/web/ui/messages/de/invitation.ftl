# The page for accepting an invitation.
invitation-title = Sie sind eingeladen
invitation-from = { $inviter } lädt Sie zu { $organisation } ein.
invitation-text = Sie sind zu { $organisation } eingeladen.
invitation-groups = Sie werden Mitglied von:
invitation-accept = Als { $user } mitmachen
invitation-new-account = Wenn Sie stattdessen ein neues Konto möchten, melden Sie sich erst ab: „Nicht Sie?“ bringt Sie hierher zurück.
invitation-other-address = Die Einladung ging an { $address }; das ist keine Adresse Ihres Kontos. Wer Sie eingeladen hat, wird erst gefragt.
invitation-asked = Ihre Nutzung der Einladung an { $address } muss erst genehmigt werden. Sie bekommen eine Mail.
invitation-others-first = Ein anderes Mitglied möchte diese Einladung nutzen, die an { $address } ging. Sobald darüber entschieden ist, können auch Sie fragen.
invitation-member = Sie haben hier ein Konto?
invitation-submit = Mitmachen
invitation-known = Mit dieser Adresse gibt es schon ein Konto. Melden Sie sich damit an und nehmen Sie die Einladung dort an.
invitation-linked = Sie brauchen kein Passwort. Melden Sie sich mit dem Konto an, das Sie gerade verwendet haben.

# The page for sending invitations.
invite-title = Jemanden einladen
invite-text = Die Person bekommt eine Mail mit einem Link, der sieben Tage gilt. Wer neu ist, braucht keine weitere Zustimmung.
invite-name-hint = Für die Anrede.
invite-join = Gruppen, in die sie kommt
invite-groups = Weitere Gruppen
invite-groups-hint = Mit vollem Namen, zwischen Kommas: cms, cms/analysis.
invite-language = Sprache der Mail
invite-submit = Einladen
invite-no-users = Sie dürfen niemanden einladen: Das tun Administratoren und wer eine Gruppe verwaltet, um die man sich bewerben kann.
invite-open = Noch ohne Antwort
invite-none = Zurzeit ist niemand eingeladen.
invite-by = Eingeladen von
invite-sent = Eingeladen am
invite-ends = Link endet am
invite-again = Noch einmal senden
invite-revoke = Zurücknehmen
invite-claims = Warten auf Genehmigung
invite-claim = möchte die Einladung nutzen, die an { $address } ging. Darf diese Person beitreten?
invite-allow = Ja, aufnehmen
invite-reject = Nein
invite-no-group = Es gibt keine Gruppe namens { $name }.
invite-too-many = Eine Einladung ist für höchstens { $count } Gruppen.
invite-gone = Diese Einladung oder eine ihrer Gruppen gibt es nicht mehr.
invite-email-unavailable = Gerade lässt sich keine Mail senden, daher wurde niemand eingeladen. Sagen Sie es den Betreibern dieses Dienstes.
invite-done = Die Einladung ist unterwegs.
invite-done-again = Die Einladung wird noch einmal gesendet. Der frühere Link funktioniert nicht mehr.
invite-done-revoked = Die Einladung ist zurückgenommen.
invite-done-allowed = Die Person ist aufgenommen und bekommt eine Mail darüber.
invite-done-rejected = Die Person wird nicht aufgenommen. Wer eingeladen war, kann den Link weiter nutzen.

# Email delivery status.
email-failed = Die Mail kam nicht an: { $answer }
email-late = Die Mail kam noch nicht an und wird wieder versucht: { $answer }
email-in-doubt = Es ist nicht bekannt, ob die Mail ankam: { $answer }
email-dropped = Die Mail wurde verworfen, bevor sie gesendet war.
invite-needs-other-approver = Das muss die Leitung der übergeordneten Gruppe oder die Administration genehmigen.
