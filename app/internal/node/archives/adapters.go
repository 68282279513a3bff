package archives

import (
	"context"
	"fmt"
	"net"
	"slices"

	"parley/app/internal/config"
	"parley/compliance"
	"parley/compliance/eml"
	"parley/internal/storage/locked"
	"parley/internal/text/userinput"
	"parley/log/event"
)

// fromFile returns the settings of a feed in the configuration file.
func fromFile(adapter, dir string) *event.FeedInfo {
	return &event.FeedInfo{Adapter: adapter, Options: []event.FeedOption{{Name: "dir", Value: dir}}}
}

// Adapter creates the adapter for a feed's settings. fs and dir are only set for a replay.
func (a *Archives) Adapter(info *event.FeedInfo, fs compliance.FS, dir string) (compliance.Adapter, error) {
	k := a.kind(info.Adapter)
	if k == nil {
		return nil, a.lacksAdapter(info.Adapter)
	}
	env := a.env()
	env.FS, env.Dir = fs, dir
	return a.made(k, info, env)
}

// env returns what this node provides to adapters.
func (a *Archives) env() compliance.Env {
	return compliance.Env{
		Node: a.Pool.Node(), Program: a.program, MailServer: a.mailServer, SyslogServer: a.syslogServer,
		Files: a.SharedFiles(),
	}
}

func (a *Archives) made(k *compliance.Kind, info *event.FeedInfo, env compliance.Env) (compliance.Adapter, error) {
	o := compliance.OptionsOf(info)
	contents := o.Bool("files")
	if contents && !slices.Contains(k.Targets, "dir") {
		o.Fail("option files is only for archives in a directory or a bucket")
	}
	var bucket locked.Settings
	if slices.Contains(k.Targets, "dir") {
		bucket = locked.Read(o)
	}
	if bucket.Bucket != "" && env.FS == nil {
		return a.lockedAdapter(k, info, bucket, env)
	}
	adapter, err := k.New(env, o)
	if err == nil {
		err = o.Err()
	}
	if err != nil {
		return nil, fmt.Errorf("adapter %s: %w", info.Adapter, err)
	}
	if contents && env.FS == nil && !env.Check { // a replay has the files of the adapter only
		i := slices.IndexFunc(info.Options, func(o event.FeedOption) bool { return o.Name == "dir" })
		if i < 0 { // an added adapter may have a default
			return nil, fmt.Errorf("adapter %s: option files needs the option dir", info.Adapter)
		}
		dir := info.Options[i].Value
		adapter = compliance.WithContents(adapter, compliance.OS{}, dir, a.Pool.Node(), env.Files.Content)
	}
	return adapter, nil
}

// lockedAdapter returns an adapter that writes each cut as a replay does, and stores the files in a bucket.
func (a *Archives) lockedAdapter(k *compliance.Kind, info *event.FeedInfo, bucket locked.Settings, env compliance.Env) (compliance.Adapter, error) {
	format := func(fs compliance.FS) (compliance.Adapter, error) {
		env := env
		env.FS, env.Dir = fs, bucket.Bucket
		return a.made(k, info, env)
	}
	if _, err := format(compliance.NewMemory()); err != nil {
		return nil, err
	}
	return a.Locked.Adapter(bucket, k.Name, compliance.HasContents(info), format)
}

// program returns the command line of a program in the configuration.
func (a *Archives) program(name string) ([]string, error) {
	for _, p := range a.Config.Programs {
		if p.Name == name {
			return p.Command, nil
		}
	}
	return nil, fmt.Errorf("the configuration of node %s has no program %q; add it under programs", a.Pool.Node(), name)
}

// Mailbox returns the address with which this node signs in to a mail server; "" if there is none.
func (a *Archives) Mailbox(name string) string {
	server, _ := a.mailServer(name) // Check reports an unknown name
	return eml.Mailbox(&server)
}

// mailServer returns a mail server of the configuration.
func (a *Archives) mailServer(name string) (compliance.MailServer, error) {
	for _, m := range a.Config.MailServers {
		if m.Name == name {
			server := compliance.MailServer{Address: m.Address, Hello: m.Hello, NoTLS: m.NoTLS, ImplicitTLS: m.ImplicitTLS, User: m.User, Token: m.Tokens(),
				Password: func() (string, error) { return userinput.FirstLine(m.PasswordFile) }}
			if host, err := config.ParseHost(a.Config.Host); m.Hello == "" && err == nil && net.ParseIP(host) == nil {
				server.Hello = host
			}
			if m.CAFile != "" {
				server.CA = func() ([]byte, error) { return userinput.PEM(m.CAFile) }
			}
			return server, nil
		}
	}
	return compliance.MailServer{}, fmt.Errorf("the configuration of node %s has no mail server %q; add it under mail_servers", a.Pool.Node(), name)
}

// userMailServer returns the server for mail to users. All mails share its OAuth token.
func (a *Archives) userMailServer() (compliance.MailServer, error) {
	a.userMail.once.Do(func() { a.userMail.server, a.userMail.err = a.mailServer(a.Config.Mail.Server) })
	return a.userMail.server, a.userMail.err
}

// SendMail sends one message through the server that the configuration has for mail to users.
func (a *Archives) SendMail(ctx context.Context, from, to string, message []byte) error {
	server, err := a.userMailServer()
	if err != nil {
		return err
	}
	return eml.Send(ctx, server, from, to, message)
}

// ProbeMail checks that the server of SendMail admits this node.
func (a *Archives) ProbeMail(ctx context.Context) error {
	server, err := a.userMailServer()
	if err != nil {
		return err
	}
	return eml.Probe(ctx, server)
}
