# Clients that have access to the user's account, and clients that the user registered.
own-applications-title = Ihre Anwendungen
own-applications-count =
    { $count ->
        [0] Keine Anwendung kann Ihr Konto nutzen
        [one] 1 Anwendung kann Ihr Konto nutzen
       *[other] { $count } Anwendungen können Ihr Konto nutzen
    }
own-applications-since = Erlaubt
own-applications-until = Bis
own-applications-last-login = Letzte Anmeldung:
own-applications-permissions = Berechtigungen
own-applications-no-access = Kein dauerhafter Zugriff
own-applications-delete-heading = Anwendung löschen
own-applications-once = Sie behält den Zugriff, den Sie ihr einmal gegeben haben. Beim nächsten Mal fragt sie wieder.
own-applications-preapproved = Ihre Organisation bürgt für sie, deshalb musste sie nicht fragen.
own-applications-more = Es gibt noch mehr. Sie erscheinen hier, wenn Sie diesen den Zugriff entziehen.
own-applications-revoke = Zugriff entziehen
own-applications-revoke-name = Zugriff entziehen: { $name }
own-applications-revoke-title = { $name } den Zugriff entziehen?
own-applications-revoke-now = { $name } kann in Ihrem Namen nichts mehr sehen oder tun.
own-applications-revoke-later = Wenn Sie sich dort wieder anmelden, muss { $name } Sie zuerst fragen.
own-applications-revoke-preapproved = Wenn Sie sich dort wieder anmelden, bekommt { $name } den Zugriff ohne zu fragen, weil { $organisation } für die Anwendung bürgt.
own-applications-revoked = { $name } hat keinen Zugriff mehr auf Ihr Konto.
own-applications-revoked-all = Diese Anwendung hat keinen Zugriff mehr auf Ihr Konto.

own-applications-own = Anwendungen, um die Sie sich kümmern
own-applications-own-none = Wenn Sie eine Anwendung schreiben, in der man sich mit dem Konto von hier anmeldet, registrieren Sie sie.
own-applications-new = Neue Anwendung
own-applications-suspended = von der Verwaltung gesperrt
own-applications-ends = wird am { $day } gelöscht, wenn sie bis dahin niemand nutzt
own-applications-create = Anwendung anlegen
own-applications-create-after = Die nächste Seite zeigt Client-ID und Secret.
own-applications-created = { $name } ist bereit
own-applications-created-before = Diese Anwendung wurde schon angelegt, und ihr Geheimnis wurde dabei gezeigt. Wenn Sie es nicht mehr haben, machen Sie ein neues.
own-applications-form-used = Mit diesem Formular wurde schon eine Anwendung angelegt, die inzwischen gelöscht wurde oder anderen gehört. Sie können eine neue hinzufügen.
own-applications-left-out = Nur die Verwaltung kann ihr erlauben, danach zu fragen: { $scopes }
own-applications-full = Sie kümmern sich um 100 Anwendungen, und mehr kann niemand haben. Löschen Sie eine, die nicht mehr genutzt wird.
own-applications-closed = Hier können keine Anwendungen registriert werden. Bitten Sie die Verwaltung um eine.

own-applications-try = Token-Vorschau
own-applications-save = Speichern
own-applications-saved = Gespeichert.
own-applications-credentials = Zugangsdaten
own-applications-secret = Neues Geheimnis…
own-applications-secret-title = Ein neues Geheimnis für { $name }?
own-applications-secret-text = Das Geheimnis, das { $name } jetzt hat, gilt sofort nicht mehr. Dort kann sich niemand anmelden, bis die Anwendung das neue hat.
own-applications-secret-submit = Neues Geheimnis machen
own-applications-secret-created = Das neue Geheimnis von { $name }
own-applications-delete = Löschen
own-applications-delete-title = { $name } löschen?
own-applications-delete-users =
    { $count ->
        [0] Niemand nutzt sie.
        [one] 1 Person nutzt sie und kann sich dort nicht mehr anmelden.
       *[other] { $count } Personen nutzen sie und können sich dort nicht mehr anmelden.
    }
own-applications-delete-many = Mehr als 1.000 Personen nutzen sie und können sich dort nicht mehr anmelden.
own-applications-delete-unknown = Wer sie nutzt, kann sich dort nicht mehr anmelden.
own-applications-delete-text = Das lässt sich nicht zurücknehmen: Wenn Sie { $name } wieder registrieren, hat die Anwendung eine andere Kennung.
own-applications-deleted = { $name } ist gelöscht.
own-applications-gone = Diese Anwendung ist gelöscht.
